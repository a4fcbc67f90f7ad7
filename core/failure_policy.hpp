// failure_policy: what the ledger of a route does with messages that failed.
#pragma once

#include "core/dead_letters.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::core {

class branch_receipts;
class ledger_watcher;

// What a permanent failure does, and a message that was presented too often.
enum class error_policy : std::uint8_t { dead_letter, reject, stop };

// How on_dead_letters_stop begins its reason if the store is at fault.
inline constexpr std::string_view unwritable_dead_letters = "the dead letters cannot be written";

// Why a route has failed or has paused itself, for the decisions that depend on it.
enum class cause_code : std::uint8_t {
    other,
    message_refused,
    record_unreadable,
    dead_letters_unwritable,
    too_many_dead_letters,
    waiting_unwritable,  // the store of waiting messages is full or unavailable; the route resumes by itself
};

// Who hears what the policy leads to.
class failure_listener {
public:
    // The route cannot go on. By default, this calls one of the next two functions.
    virtual void on_halt(cause_code code, std::string_view why) {
        if (code == cause_code::message_refused || code == cause_code::record_unreadable) return on_undeliverable(why);
        on_dead_letters_stop(why);
    }
    // `on_error: stop`, or there is nowhere to put a dead message. The message stays unsettled.
    virtual void on_undeliverable(std::string_view /*why*/) {}
    // So many dead letters in a row, or a store that cannot be written: no more messages until somebody has looked.
    virtual void on_dead_letters_stop(std::string_view /*why*/) {}
    // `count` messages were written to the dead letters; `last` describes the last of them.
    virtual void on_dead_lettered(std::size_t count, const failure_note& last) { (void)count, (void)last; }
    // The dead letter of a message that ledger::skip has named is stored, or cannot be for the reason `problem`.
    virtual void on_skipped(std::string_view /*problem*/) {}
    // As of a logger.
    [[nodiscard]] virtual std::string without_secrets(std::string_view text) const { return std::string{text}; }

protected:
    ~failure_listener() = default;
};

struct failure_policy {
    std::string route;
    std::string input;  // path of the input: the endpoint of failures that nobody noted
    error_policy on_error = error_policy::dead_letter;
    std::uint32_t max_deliveries = 0;  // 0: no limit
    std::uint32_t stop_after = 1000;   // dead letters in a row; 0: no limit
    dead_letter_store* store = nullptr;
    failure_listener* listener = nullptr;
    // Between two presentations of a message, doubled each time.
    std::chrono::nanoseconds first_pause = std::chrono::milliseconds{50};
    std::chrono::nanoseconds longest_pause = std::chrono::seconds{5};
    bool counts_source_deliveries = true;  // towards max_deliveries
    bool retries_from_memory = true;       // false: a message that fails transiently returns to the source
    bool replies_early = false;            // a reply does not wait for the rest of its batch, if the source takes REPLY_MORE
    const branch_receipts* receipts = nullptr;
    ledger_watcher* watcher = nullptr;
    bool discards_unstored = false;    // as in dead_letters_definition
    bool is_past_input_steps = false;  // as in failure_note
};

}  // namespace mqb::core
