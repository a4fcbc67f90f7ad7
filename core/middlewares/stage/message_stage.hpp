// message_stage: a middleware that looks at one message at a time and answers at once, whichever side it stands on.
#pragma once

#include "core/message.hpp"
#include "core/metadata_edit.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

class absent_field_watch;

namespace expressions {
class json_document;
}

// What becomes of a message. The last three go no further: filtered and discarded count as such at the source, refused is a failure.
enum class staged { passes, changed, filtered, discarded, refused };

// One stage of one chain; never two calls at a time.
class message_stage {
public:
    virtual ~message_stage() = default;
    // Announces the messages that `apply` gets next, in this order.
    virtual void begin_batch(const message_list&) {}
    // `changed`: other buffers were put into `m`; what they point to is in `made`, in any order. `discarded` and `refused`: `why` says
    // what is wrong with the message, for people. `passes` and `changed`: a text in it is a warning that the log gets.
    virtual staged apply(message& m, std::vector<counted_block>& made, std::string& why) = 0;
    // At an output: it wants the answers to what went on, also where the caller does not.
    [[nodiscard]] virtual bool takes_answers() const noexcept { return false; }
    // One of them, before the caller gets it. The same as with `apply`, but it goes on in any case.
    virtual void apply_to_answer(message& response, std::vector<counted_block>& made, std::string& why) {
        (void)response, (void)made, (void)why;
    }
    // Asked after each batch: a warning for the log that does not depend on what happened to the messages. Empty if there is none.
    [[nodiscard]] virtual std::string take_warning() { return {}; }
    // The result for a message does not depend on earlier ones, so several instances can share a batch.
    [[nodiscard]] virtual bool is_stateless() const noexcept { return false; }
    // The document into which it parses payloads from now on. The stages of a chain share one.
    virtual void use_document(const std::shared_ptr<expressions::json_document>&) {}
    // Of a stateless stage: a new watch for the fields that it reads, or null. All its instances then get the same one.
    [[nodiscard]] virtual std::shared_ptr<absent_field_watch> make_field_watch() const { return nullptr; }
    virtual void use_field_watch(const std::shared_ptr<absent_field_watch>&) {}
    // Follows the last `apply` of a batch.
    virtual void end_batch() noexcept {}
    // All instances of a stateless stage get the same flag, for a warning that only one of them should give.
    virtual void use_warning_flag(const std::shared_ptr<std::atomic<bool>>&) {}
};

// The messages of one call behind a stage, and what became of the others. Used again and again.
class staged_messages {
public:
    struct removed_message {
        std::uint32_t index;  // in the call
        staged what;
        std::string why;  // "filter: the payload is no JSON"
    };

    // `name`: of the middleware, for the reasons; empty if the stage adds it. What goes on lives as long as `all` and this.
    void apply(message_stage& stage, std::string_view name, const message_list& all);
    void clear() noexcept;

    // In the order in which they came.
    [[nodiscard]] const message_list& messages() const noexcept { return onward_; }
    [[nodiscard]] const std::vector<removed_message>& removed() const noexcept { return removed_; }
    // All of them go on as they came.
    [[nodiscard]] bool is_untouched() const noexcept { return part_.empty() && removed_.empty(); }
    // Where the k-th that goes on stands in the call.
    [[nodiscard]] std::uint32_t index_of(std::uint32_t k) const noexcept { return index_.empty() ? k : index_[k]; }
    // Of a message that goes on, with the name of the middleware; empty: there is none.
    [[nodiscard]] const std::string& first_warning() const noexcept { return warning_; }
    // Those of the other members of a chain.
    [[nodiscard]] const std::vector<std::string>& further_warnings() const noexcept { return further_warnings_; }
    // A message that was thrown away; null: there is none.
    [[nodiscard]] const removed_message* first_discarded() const noexcept;

private:
    void copy_first(const message_list& all, std::uint32_t count);

    message_list onward_;
    std::vector<message> part_;         // empty: they stand where they came
    std::vector<std::uint32_t> index_;  // empty: none was removed
    std::vector<removed_message> removed_;
    std::string warning_;
    std::vector<std::string> further_warnings_;
    std::vector<counted_block> blocks_;
};

}  // namespace mqb::core
