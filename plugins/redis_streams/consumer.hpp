// Reads a stream as a member of a consumer group, or as a plain subscriber.
#pragma once

#include "gap_monitor.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/promises.hpp>

#include <set>

namespace mqb::redis_streams {

// A blocking read occupies its connection, so all other commands use a second one.
class consumer final : public broker::consumer<entry_id> {
public:
    consumer(const sdk::context& made, const config& with);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { commands_cancellation_.interrupt(), reads_cancellation_.interrupt(); }
    void serve() override;
    pollfd watched() override { return {read_deadline_ && is_asked() ? reads_->socket().descriptor() : -1, POLLIN, 0}; }
    void try_permissions() override;
    void take(sdk::batch& to, std::vector<entry_id>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const entry_id& of, const sdk::settle_entry& entry) override;
    void reply(const entry_id& /*of*/, sdk::message_view /*question*/, sdk::message_view /*answer*/) override {}
    void give_back(const entry_id& of) override;
    void flush() override;
    std::optional<std::uint64_t> lag() override;

    using server_reply = redis_streams::reply;
    void require_group();
    void claim_in_order(const std::string& count);
    void fetch(const sdk::receive_call& call);
    void read_own_pending(const std::string& count);
    void reclaim(const std::string& count);
    void start_read(const std::string& count, bool drains);
    void finish_read();
    void unblock_read();
    void adopt(server_reply owner, reply_view entries);
    void add_message(entry_id id, reply_view fields, sdk::batch& to);
    std::vector<entry_id> set_idle_time(std::string_view idle_ms, std::span<const std::string> ids);

    config config_;
    const std::string group_, name_;
    const bool claims_in_order_;  // the pending entries of all members precede new ones
    broker::guarantee guarantee_;
    support::interrupter commands_cancellation_, reads_cancellation_;
    std::unique_ptr<connection> commands_, reads_;
    std::string last_read_;                   // of a subscriber; "$" until it is known
    std::optional<std::string> own_pending_;  // how far this consumer's entries from before the connection have been read again
    std::optional<std::string> claim_until_;  // the newest entry that was pending at connect, until all up to it are claimed
    entry_id claimed_;
    std::string reclaim_from_;
    broker::clock::time_point next_reclaim_;
    std::optional<broker::clock::time_point> read_deadline_;  // set while a read is outstanding
    bool is_caught_up_ = false, may_be_behind_ = true, has_begun_reading_ = false, has_logged_wait_ = false;
    std::string reader_id_;  // the server's id of `reads_`; empty if its reads cannot be unblocked
    bool is_read_unblocked_ = false, has_warned_of_competitor_ = false;
    std::size_t read_count_ = 16;

    server_reply reply_;
    std::vector<std::pair<entry_id, reply_view>> backlog_;  // in `reply_`
    std::size_t next_ = 0;
    std::set<entry_id> held_;      // pending for this consumer: in the backlog or unsettled
    std::set<entry_id> vanished_;  // of those, the ones that the server has dropped because they were trimmed
    std::vector<std::string> acknowledged_, returned_;
    broker::pace renewed_, checked_;
    broker::arrival head_;
    broker::omissions left_out_{host()};
    gap_monitor gaps_;
};

}  // namespace mqb::redis_streams
