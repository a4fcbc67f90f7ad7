// renderer: puts the values of messages into templates. It keeps its memory between them; one thread, any number of templates.
#pragma once

#include "core/expressions/evaluator.hpp"
#include "core/expressions/json_document.hpp"
#include "core/message.hpp"
#include "core/message_ids.hpp"
#include "core/templates/template_code.hpp"
#include "core/templates/text_template.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::core::templates {

// whole: every token has a value. partial: a token has none; it is empty, or has null in that place. too_long: nothing is written.
enum class rendered : std::uint8_t { whole, partial, too_long };

// What a token lacks. evaluation: its expression failed, which takes precedence over the others.
// text: the payload is not UTF-8, and is written with U+FFFD for the sake of a log line.
enum class lack : std::uint8_t { value, json, file_name, text, evaluation };

struct rendering {
    rendered what = rendered::whole;
    lack of = lack::value;
    std::uint32_t part = 0;        // partial: the first such token
    std::string_view reason = {};  // valid until the next rendering; empty: there is nothing of that name
    std::size_t json_offset = 0;   // lack::json: where the payload has its problem

    [[nodiscard]] bool is_whole() const noexcept { return what == rendered::whole; }
    // The text must not be used, even where a missing value is acceptable.
    [[nodiscard]] bool has_failed() const noexcept { return what == rendered::too_long || of == lack::text || of == lack::evaluation; }
};

class renderer {
public:
    // Of what is made of one message.
    static constexpr std::size_t longest_text = 64u << 20;
    // ns since 1970. Any thread.
    using wall_clock = std::uint64_t (*)() noexcept;

    renderer();
    explicit renderer(wall_clock clock);

    // Behind `to`. Nothing is allocated where the room of `to` is enough and the payload is not looked into.
    [[nodiscard]] rendering append(std::string& to, const text_template& from, const message& of);
    // The same for a further template on the payload of the previous call, which is not parsed again.
    [[nodiscard]] rendering append_further(std::string& to, const text_template& from, const message& of);
    // Parses payloads into this document from now on. Its owner pins each payload.
    void use_document(std::shared_ptr<expressions::json_document> shared);
    // After a batch: frees what large messages needed.
    void trim() noexcept;
    // The first warning of any `${expr:…}`, or null. It is returned only once.
    [[nodiscard]] const expressions::mistake* take_warning() noexcept { return evaluator_ ? evaluator_->take_warning() : nullptr; }

private:
    enum class payload_state : std::uint8_t { unread, good, broken };
    // Of one message.
    struct task;

    void write(task& t, const template_part& part);
    void write_field(task& t, const template_part& part);
    void write_payload(task& t, const template_part& part);
    void write_metadata(task& t, const template_part& part);
    void write_expression(task& t, const template_part& part);
    void fail_evaluation(task& t, std::string_view reason);
    void write_generated(task& t, const template_part& part, std::uint64_t number);
    // As the part wants it. is_plain: it needs no escapes.
    void put(task& t, const template_part& part, std::string_view text, bool is_plain = false);
    // Writes a string where a JSON template needs a whole value.
    void put_json_value(task& t, std::string_view text);
    static void put_url_value(task& t, const template_part& part, std::string_view text);
    // Of a path: a name ends there, and the next one begins behind it.
    static void end_name(task& t, std::size_t end);
    [[nodiscard]] bool read_payload(task& t);
    [[nodiscard]] expressions::value field_of(const template_part& part) const;
    void shrink() noexcept;
    [[nodiscard]] std::uint64_t random_bits() noexcept;

    wall_clock clock_;
    message_ids ids_;
    std::uint64_t random_;
    std::shared_ptr<expressions::json_document> document_ = std::make_shared<expressions::json_document>();
    bool owns_document_ = true;
    expressions::arena memory_;
    std::string scratch_;
    expressions::json_document value_;  // checks a string for put_json_value
    // Created for the first expression.
    std::optional<expressions::evaluator> evaluator_;
    std::string evaluation_error_;
};

// What is wrong with a rendering that is not whole, for people.
[[nodiscard]] std::string why_not(const text_template& from, const rendering& what);

}  // namespace mqb::core::templates
