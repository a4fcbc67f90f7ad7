// Where the messages of a route wait durably for their next attempt. docs/decisions/0058 describes the design.
#pragma once

#include "core/dead_letters.hpp"
#include "core/owned_message.hpp"

#include <optional>
#include <vector>

namespace mqb::core {

// Times are in ns since 1970, by the clock of the route.
struct waiting_message {
    std::int64_t id = 0;                    // given by the store
    owned_message content = {};             // as it has left the input's steps, with its id and lane
    std::optional<std::uint64_t> key = {};  // of order_by; the same in every process and release
    std::uint64_t due_at = 0;               // of its next attempt; 0 if an operator has asked for that now
    failure_note note = {};                 // why it waits; without attempts if it only waits behind its key
    std::string resume = {};                // opaque bytes: what the output's steps need to go on
};

struct add_waiting_call : call {
    std::span<const waiting_message> messages;
};

struct take_due_call : call {
    std::uint64_t now = 0;
    std::uint32_t max_messages = 1;
    std::uint64_t max_bytes = 0;            // of payloads; the first message is taken even if it is larger
    std::vector<waiting_message> messages;  // answer
    bool is_empty = false;                  // answer: no message of the route is stored, whether due, claimed or neither
};

// What has become of a claimed message.
struct waiting_change {
    enum class kind : std::uint8_t {
        remove,
        reschedule,  // replaces `due_at`, `note` and `resume`; the message keeps its place among those of its key
        release,     // it stays as it is
    };
    kind what = kind::release;
    std::int64_t id = 0;
    std::optional<std::uint64_t> key = {};
    std::uint64_t due_at = 0;
    failure_note note = {};
    std::string resume = {};
};

struct finish_waiting_call : call {
    std::span<const waiting_change> changes;
    std::vector<std::uint64_t> emptied_keys;  // answer: those of `changes` of which no message is stored any more
};

struct waiting_keys_call : call {
    std::vector<std::uint64_t> keys;  // answer: of all stored messages, in any order
};

// The messages of one key form a queue, in the order in which they were added. Only its head can be due. A message without a key is a
// queue by itself.
//
// Used by one route, which makes one call at a time. Completions come through the mailbox that the store was opened with. A call that
// fails explains why, may or may not have taken effect, and is repeated. Destroying the store ends its claims.
class waiting_store {
public:
    virtual ~waiting_store() = default;

    // Whether other hosts may run the same route on this store at the same time.
    [[nodiscard]] virtual bool is_shared() const noexcept = 0;
    // All or nothing, and durable when it returns ok. A full store returns `retry`.
    virtual status add(add_waiting_call& request) = 0;
    // Claims the queues whose heads are due, the earliest first. Each head is followed at once by the messages behind it, up to the
    // first that is not due or does not fit. No other take returns a message of a claimed queue. A text beside `ok` is
    // a warning.
    virtual status take_due(take_due_call& request) = 0;
    // Ends claims. All messages that were taken from one queue come in one call, in any mix of kinds. An absent id is no error.
    // It works in a full store.
    virtual status finish(finish_waiting_call& request) = 0;
    virtual status load_keys(waiting_keys_call& request) = 0;
    // A request; the completion still comes.
    virtual void cancel(call& request) = 0;
};

// Thread-safe.
class waiting_stores {
public:
    virtual ~waiting_stores() = default;
    // As dead_letter_stores::open. Null if the route has no store.
    virtual std::unique_ptr<waiting_store> open_waiting(const std::string& route, std::uint64_t max_bytes, mailbox& box, logger& log) = 0;
};

}  // namespace mqb::core
