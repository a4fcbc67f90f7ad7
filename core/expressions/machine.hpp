// machine: one evaluation of a program. It throws mistakes, and arena::exhausted; evaluator ends both. One thread.
#pragma once

#include "core/expressions/code.hpp"
#include "core/expressions/container_notes.hpp"
#include "core/expressions/json_document.hpp"
#include "core/expressions/metadata_value.hpp"
#include "core/message.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace mqb::core::expressions {

struct function;

// What is read of a message.
struct subject {
    buffer payload;
    buffer metadata;
    std::array<std::uint8_t, 16> id{};  // all zero: none
};

// An error that `try` does not catch.
struct limit_exceeded : mistake {};

// What evaluations use again: its memory stays between them.
struct workspace {
    // More than one evaluation of a sane expression takes.
    static constexpr std::size_t most_memory = 64u << 20;
    static constexpr std::uint64_t most_steps = 10'000'000;

    struct slot {
        value what;
        std::uint64_t evaluation = 0;  // the one that read it
    };

    explicit workspace(std::size_t bytes = most_memory, std::uint64_t steps = most_steps,
                       std::shared_ptr<json_document> parsed = std::make_shared<json_document>())
        : memory(bytes), step_limit(steps), held_document(std::move(parsed)) {}

    arena memory;
    std::uint64_t step_limit;
    const std::shared_ptr<json_document> held_document;
    json_document& document = *held_document;
    std::vector<slot> fields, metadata;
    std::vector<value> locals;
    std::uint64_t evaluation = 0;
    std::string scratch;  // for short strings on their way into the arena
    std::optional<mistake> warning;
    bool is_warning_taken = false;
};

class machine {
public:
    machine(const code& c, workspace& work, const subject* of) noexcept : code_(c), work_(work), of_(of) {}

    [[nodiscard]] value run(std::uint32_t at) {
        const node& n = code_.nodes[at];
        spend(n, 1);
        if (n.what == op::constant) return code_.constants[n.data];
        return n.what == op::field ? field(n) : work_out(n);
    }

    // For functions.
    [[noreturn]] void fail(const node& at, std::string text, payload_fault payload = payload_fault::none) const;
    [[nodiscard]] bool is_filter() const noexcept { return code_.meant_for == purpose::filter; }
    [[nodiscard]] arena& memory() noexcept { return work_.memory; }
    [[nodiscard]] std::string_view text_of(const value& text);
    [[nodiscard]] decimal number_of(const node& at, const value& number);
    // What a text, or a number of the payload, is as a number.
    [[nodiscard]] reading read_number(const node& at, std::string_view text, decimal& out);
    // Of a list, or of a range of whole numbers.
    [[nodiscard]] std::span<const value> elements_of(const node& at, const value& list);
    [[nodiscard]] std::span<const member> members_of(const value& object);
    [[nodiscard]] bool are_equal(const node& at, const value& a, const value& b);
    // Of two numbers, strings, byte strings or dates.
    [[nodiscard]] int order(const node& at, const value& a, const value& b);
    // Counts work that grows with the message.
    void spend(const node& at, std::uint64_t steps) {
        steps_ += steps;
        if (steps_ > work_.step_limit) takes_too_long(at);
    }
    void append_json(std::string& to, const value& v);
    [[nodiscard]] std::string text_form(const node& at, const value& v);
    [[nodiscard]] std::string described(const node& n) const;
    [[nodiscard]] const node& argument_node(const node& at, std::size_t i) const { return kid_node(at, i); }
    // Null if the member is missing, or if `of` is not an object.
    value member_of(const node& n, const value& of, std::string_view key);
    // The same, but a member that is null differs from a missing one.
    [[nodiscard]] std::optional<value> find_member(const node& at, const value& object, std::string_view key);
    struct element_search {
        std::optional<std::size_t> position;
        std::span<const value> samples;  // all elements, or container_index::samples
    };
    // The first or the last element of a list or a range that equals `wanted`.
    [[nodiscard]] element_search find_element(const node& at, const value& list, const value& wanted, bool is_last = false);
    // Of a list or an object that is not raw. None if an element has a number that cannot be read.
    [[nodiscard]] std::optional<container_index> build_index(const node& at, const value& container, arena& storage);
    // `start` and then `count` characters or values for the caller to fill. Extending the result again takes amortised constant time.
    template <class T>
    [[nodiscard]] std::span<T> extended(std::span<const T> start, std::size_t count);
    // A string, number, boolean or date as the key of an object.
    [[nodiscard]] std::string_view key_of(const node& at, const value& key);
    // Fails unless the bytes are UTF-8.
    [[nodiscard]] std::string_view utf8_of(const node& at, std::string_view bytes);
    // Evaluates a closure with at least as many values as it has parameters. One without named parameters gets the first as `#`.
    [[nodiscard]] value apply(const node& body, std::initializer_list<value> parameters);
    // The same for a condition.
    [[nodiscard]] bool satisfies(const node& body, std::initializer_list<value> parameters);
    [[nodiscard]] value run(const node& n) { return run(static_cast<std::uint32_t>(&n - code_.nodes.data())); }
    // See evaluator::take_warning.
    void warn_once(const node& at, std::string_view text);

    // While it lives, the machine is one step deeper in a value; a mistake where that is deeper than a payload may be.
    class deeper {
    public:
        deeper(machine& by, const node& at) : by_(by) {
            if (++by.depth_ > json_document::deepest) by.too_deep(at);
        }
        ~deeper() { --by_.depth_; }
        deeper(const deeper&) = delete;
        deeper& operator=(const deeper&) = delete;

    private:
        machine& by_;
    };

private:
    [[nodiscard]] value work_out(const node& n);
    [[nodiscard]] value kid(const node& n, std::size_t i) { return run(code_.kids_of(n)[i]); }
    [[nodiscard]] const node& kid_node(const node& n, std::size_t i) const { return code_.nodes[code_.kids_of(n)[i]]; }
    // A null where something else is needed: null in a filter, an error in a transform.
    [[nodiscard]] value no_value(const node& n, std::size_t i) const;
    [[nodiscard]] bool truth(const node& n, std::size_t i, std::string_view of);

    [[noreturn]] void cannot_be_written(std::string why) const;
    [[noreturn]] void too_deep(const node& at) const;
    [[noreturn]] void takes_too_long(const node& at) const;
    void check_depth_of(const value& raw) const;
    [[nodiscard]] std::string date_form(const value& date) const;
    value field(const node& n);
    value metadata(const node& n);
    value follow(const node& n, const path& p);
    std::uint32_t place_of_member(const node& n, std::uint32_t object, std::string_view key);
    std::uint32_t place_of_element(const node& n, std::uint32_t list, std::uint64_t index);
    value lifted(const node& at, const value& raw);
    bool has_scanned_much(std::size_t items) noexcept { return (scanned_ += items) > container_notes::scanned_before_notes; }
    container_notes& notes();
    const container_index* index_for_search(const node& at, const value& container);
    container_note* note_for_raw_search(std::uint32_t container);
    value element_of(const node& n, const value& of, std::uint64_t index);
    value index(const node& n);
    value slice(const node& n);
    value list(const node& n);
    value object(const node& n);
    value computed_object(const node& n);
    value read_part(const node& n);
    std::int64_t length_of(const node& n, const value& sequence);
    void bind(const node& body, std::initializer_list<value> parameters);
    value range(const node& n);
    value negate(const node& n);
    value calculate(const node& n);
    value add_texts(std::string_view first, std::string_view second, kind result);
    value compare(const node& n);
    value cast(const node& n, std::size_t i, const value& v, bool is_equality);
    bool is_in(const node& n);
    bool is_in_range(const node& n, const value& v, const value& range);
    value join(const node& n);
    value call_function(const node& n, const function& f);
    value match(const node& n);
    value each_element(const node& n);
    void read_payload(const node& n);

    const code& code_;
    workspace& work_;
    const subject* of_;
    value element_;
    std::uint64_t steps_ = 0;
    std::uint32_t depth_ = 0;  // of what is compared, merged or written
    bool has_payload_ = false;
    bool is_payload_utf8_ = false;          // false until checked
    std::span<const member> all_metadata_;  // empty until read
    // The elements of the list of the payload that was taken apart last: closures in closures ask for the same one again and again.
    std::optional<std::span<const value>> lifted_;
    std::uint32_t lifted_at_ = 0;
    std::size_t scanned_ = 0;
    std::unique_ptr<container_notes> notes_;  // null until the evaluation has scanned much
};

}  // namespace mqb::core::expressions
