// The container_logs middleware: reads records, delivers their lines, and settles the parts of a line as that line is settled.
#pragma once

#include "config.hpp"
#include "line_joiner.hpp"

#include "stateful/input_middleware.hpp"
#include "stateful/source_gate.hpp"

#include <mqb/sdk/batch_pool.hpp>

namespace mqb::container_logs {

// A batch of the inner input, which is freed with its last part.
struct source_batch {
    source_batch(sdk::consumer_middleware& owner, void* batch, const mqb_list& list) : input(owner), handle(batch), messages(list) {}
    source_batch(const source_batch&) = delete;
    source_batch& operator=(const source_batch&) = delete;
    ~source_batch() { input.free_inner(handle); }

    sdk::consumer_middleware& input;
    void* const handle;
    const mqb_list messages;
    std::vector<stateful::settlement> settlements;  // that are not passed on yet
};

// Invariants:
// - A line that fails is retried from here. If the input presented its parts again, they would meet other parts of their stream.
// - The end of the input is reported only when every line is settled, because the host reads nothing afterwards.
// Times are in milliseconds on the steady clock. Threads: as a middleware.
class consumer : public stateful::input_middleware {
public:
    consumer(const sdk::context& context, const config& settings);
    static void promise(const config& settings, sdk::promises& inner);

    sdk::status settle(sdk::settle_call& call);
    void free_batch(void* batch);
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns);

private:
    using line_pool = sdk::batch_pool<std::vector<line>>;  // a settled line has no parts

    sdk::status advance(const sdk::receive_call& call) override;
    void on_batch(void* batch, const mqb_list& messages) override;
    void add_record(sdk::message_view message, const part& source, std::int64_t time);

    std::int64_t now() const;
    void wake_at_ms(std::int64_t time);
    bool has_deliverable() const;
    bool holds_lines() const;
    void give_up_overdue();
    void watch_read();

    bool deliver(const sdk::receive_call& call);
    void add_message(sdk::batch& to, const line& content);
    void retry_later(line content, std::int64_t delay);
    void conclude(line content, std::int32_t disposition, std::string_view reason);
    void settle_part(const part& source, std::int32_t disposition, std::string_view reason);
    void pass_on_settlements();
    void release_postponed();

    // The acknowledgement of a line that overlaps others.
    struct postponed_line {
        std::vector<part> parts;
        std::int32_t disposition;
        std::string reason;
    };

    const std::uint32_t max_deliveries_;  // 0: no limit
    const std::uint64_t max_postponed_bytes_;
    record_reader reader_;
    line_joiner joiner_;
    stateful::source_gate gate_;
    line_pool batches_;
    std::multimap<std::int64_t, line> retries_;  // by the time at which they are due
    std::size_t lines_in_flight_ = 0;
    std::size_t overlapping_in_flight_ = 0;
    std::vector<postponed_line> postponed_;
    std::uint64_t bytes_since_postponed_ = 0;
    std::vector<std::shared_ptr<source_batch>> settling_;  // those that have settlements
    std::int64_t next_read_at_ = 0;
    std::int64_t quiet_since_ = 0;  // the start of the read, or the last settlement during it
    bool has_route_ended_ = false;
    bool has_warned_ = false;
};

}  // namespace mqb::container_logs
