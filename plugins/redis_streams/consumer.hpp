// Reads a stream as a member of a consumer group, or as a plain subscriber.
#pragma once

#include "backlog.hpp"
#include "entry_stamper.hpp"
#include "gap_monitor.hpp"
#include "settlements.hpp"
#include "stream_marks.hpp"
#include "support/duplicate_bound.hpp"
#include "support/lag_probe.hpp"
#include "support/origin_log.hpp"

#include <mqb/sdk/broker/adaptive_window.hpp>
#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/log_consumer.hpp>
#include <mqb/sdk/promises.hpp>

#include <map>
#include <set>

namespace mqb::redis_streams {

// A blocking read occupies its connection, so all other commands use a second one.
//
// Reads are sent in rounds, one round at a time. While the stream has a backlog, a round has as many reads as the window allows, and
// overlaps with the route's work. Each read is at most a batch, so replies can stay in the socket if entries suddenly grow.
class consumer final : public broker::log_consumer<entry_id> {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);
    void free_batch(void* raw);
    sdk::status settle(sdk::settle_call& call);
    void cancel(std::uint64_t id);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { commands_cancellation_.interrupt(), reads_cancellation_.interrupt(); }
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override;
    void try_permissions() override;
    void take(sdk::batch& to, std::vector<entry_id>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const entry_id& of, const sdk::settle_entry& entry) override;
    void reply(const entry_id& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const entry_id& of) override;
    void flush() override;
    std::optional<std::uint64_t> lag() override;
    bool can_go_back() const noexcept override { return stamper_.has_value(); }
    void go_back(std::span<const sdk::position_gap> gaps) override;
    std::vector<sdk::commit_mark> exchange_marks(std::span<const sdk::commit_mark> changed) override;

    using server_reply = redis_streams::reply;
    struct read_round {
        std::size_t reads = 0;  // that are not answered yet
        std::size_t count = 0;  // of each read
        std::size_t entries = 0;
        bool blocks = false;
        bool awaits_check = false;  // the gap monitor's request follows the reads
        server_reply stream_info;   // the first reply to that request
        broker::clock::time_point deadline;

        bool is_open() const noexcept { return reads != 0 || awaits_check; }
    };

    void acknowledge(settlements::call& call);
    void warn_of_missing_stream();
    void require_group();
    void log_saved_position(std::string_view last_delivered);
    void claim_in_order(const std::string& count);
    void fetch(const sdk::receive_call& call);
    void read_own_pending(const std::string& count);
    void reclaim(const std::string& count);
    void read_ahead(std::size_t count);
    void start_round(std::size_t count, bool may_block);
    bool wants_replies() const;
    void poll_round();
    void accept_reply(server_reply found);
    void accept_entries(server_reply found);
    void return_prefetched();
    void finish_at_stop() noexcept;
    bool awaits_acknowledgements() const;
    void unblock_read();
    void adopt(server_reply owner, reply_view entries, bool are_consecutive = false);
    sdk::added_message add_message(entry_id id, reply_view fields, sdk::batch& to);
    std::vector<entry_id> set_idle_time(std::string_view idle_ms, std::span<const std::string> ids);

    config config_;
    const bool only_observes_;  // a lag probe that would fix the starting point if it created the group
    const std::string group_, name_;
    const bool claims_in_order_;  // the pending entries of all members precede new ones
    const std::size_t max_backlog_bytes_;
    const support::duplicate_bound duplicates_;
    broker::adaptive_window window_;  // of the entries that are requested or in the backlog
    broker::guarantee guarantee_;
    support::interrupter commands_cancellation_, reads_cancellation_;
    std::unique_ptr<connection> commands_, reads_;
    std::string last_read_;                   // of a subscriber; "$" until it is known
    std::optional<std::string> own_pending_;  // how far this consumer's entries from before the connection have been read again
    std::optional<std::string> claim_until_;  // the newest entry that was pending at connect, until all up to it are claimed
    entry_id claimed_;
    std::string reclaim_from_;
    broker::clock::time_point next_reclaim_;
    read_round round_;
    bool is_caught_up_ = false, may_be_behind_ = true, has_begun_reading_ = false, has_logged_wait_ = false;
    bool has_logged_start_ = false;
    std::string reader_id_;  // the server's id of `reads_`; empty if its reads cannot be unblocked
    bool is_read_unblocked_ = false, has_warned_of_competitor_ = false;
    std::size_t read_count_ = std::clamp<std::size_t>(max_backlog_bytes_ >> 20, 1, 16);  // an entry of unknown size counts as 1 MiB

    backlog backlog_;
    std::set<entry_id> held_;      // pending for this consumer: in the backlog or unsettled
    std::set<entry_id> vanished_;  // of those, the ones that the server has dropped because they were trimmed
    std::vector<std::string> acknowledged_, returned_;
    std::map<const void*, std::vector<entry_id>> batch_entries_;  // of this connection, by the address of a pooled batch
    settlements settlements_;
    std::atomic<bool> has_settled_ = false;
    broker::pace renewed_, checked_;
    broker::arrival head_;
    support::origin_log origins_;
    broker::omissions left_out_{host()};
    gap_monitor gaps_;
    std::optional<entry_stamper> stamper_;
    stream_marks marks_{config_.stream, group_};
};

}  // namespace mqb::redis_streams
