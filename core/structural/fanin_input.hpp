// One input of a fanin. It reads one batch ahead, and has a ledger of its own, which settles in the unit of its source.
#pragma once

#include "core/ledger/ledger.hpp"
#include "core/registry.hpp"

#include <functional>

namespace mqb::core {

inline constexpr std::uint64_t max_fanin_inputs = 64;

// What a fanin hands out as a batch: consecutive messages of one batch of one input.
struct fanin_part {
    ledger* book = nullptr;
    std::shared_ptr<void> batch;  // its last owner frees it
    std::uint32_t offset = 0;
    std::uint32_t settled = 0;
    std::uint64_t input_number = 0;
    std::vector<message> messages;  // with lanes that no other input has
};

// Invariants:
// - A read starts only when every earlier message and lane event has been passed on.
// - A lane event is passed on after the messages that were read before it.
// - Every change that does not happen inside a call from the owner is followed by `wake`.
// Used by one route.
class fanin_input final : private event_relay {
public:
    fanin_input(const instance_context& context, std::string path, std::uint64_t number, std::unique_ptr<consumer> source,
                promises promised, std::function<void()> wake);

    // For connect, control and close.
    [[nodiscard]] consumer& endpoint() noexcept { return *book_; }
    void listen(event_sink* sink) noexcept { above_ = sink; }

    // Starts a read like `request` if one is due. `round` numbers the requests.
    void read(const receive_call& request, std::uint64_t round);
    [[nodiscard]] std::uint32_t unread() const noexcept { return batch_ ? read_.messages.count - taken_ : 0; }
    [[nodiscard]] bool is_ahead() const noexcept { return phase_ == phase::reading || batch_ != nullptr; }
    // A source that keeps no position may be a pipe.
    [[nodiscard]] bool redelivers() const noexcept {
        return promised_.has(promises::acknowledges) && promised_.has(promises::keeps_position);
    }
    // Requires unread messages.
    [[nodiscard]] std::unique_ptr<fanin_part> take(const receive_call& request);
    // For messages that were freed unsettled. give_up() reports them, unless the source redelivers.
    void note_abandoned(std::uint64_t count) noexcept { abandoned_ += count; }
    void pass_events_on();
    // It has ended, or was found empty by a drain.
    [[nodiscard]] bool is_exhausted() const noexcept;
    // Messages may have returned since an earlier request found it empty.
    void forget_drain_before(std::uint64_t round) noexcept;
    // Ends the route unless its status is ok.
    [[nodiscard]] const failure& error() const noexcept { return error_; }
    [[nodiscard]] bool is_connected() const noexcept { return is_connected_; }
    [[nodiscard]] bool is_emptied_at_stop() const noexcept { return promised_.has(promises::emptied_at_stop); }

    // Each of these includes the one before it.
    void interrupt();  // cancels the current read or pause
    void retire();     // starts no other read
    void give_up();    // frees the unread messages, and abandons the acknowledgements that the source has not recorded
    [[nodiscard]] bool is_at_rest() const noexcept;

private:
    enum class phase : std::uint8_t { idle, reading, pausing, drained };
    struct read_call : receive_call {
        fanin_input* self = nullptr;
    };
    struct pause_timer : timer {
        fanin_input* self = nullptr;
    };

    void finish_read(status answer);
    void pause_for(std::uint64_t milliseconds);
    void drop_unread();
    [[nodiscard]] std::string read_error(status answer) const;
    [[nodiscard]] std::uint64_t outer_id(std::uint64_t id) const noexcept { return id * max_fanin_inputs + number_ + 1; }

    void on_state(bool connected, std::string_view cause) override;
    void on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) override;
    void on_lanes_ended(std::uint64_t token) override;

    timers& clock_;
    const std::string path_;
    const std::uint64_t number_;
    const promises promised_;
    const std::function<void()> wake_;
    ledger_counters counters_;
    std::unique_ptr<ledger> book_;
    read_call read_;
    pause_timer pause_;
    std::shared_ptr<void> batch_;  // of read_, while it has unread messages
    std::vector<std::function<void()>> lane_events_;
    failure error_{status::ok, {}};
    std::uint64_t round_ = 0;      // in which the last read started
    std::uint64_t abandoned_ = 0;  // not reported yet
    std::uint32_t taken_ = 0;
    std::uint32_t failures_ = 0;  // of consecutive reads
    phase phase_ = phase::idle;
    bool drains_ = false;        // the last read
    bool was_settling_ = false;  // when the last read started
    bool is_interrupted_ = false;
    bool is_retired_ = false;
    bool drops_batches_ = false;
    bool is_connected_ = true;
};

}  // namespace mqb::core
