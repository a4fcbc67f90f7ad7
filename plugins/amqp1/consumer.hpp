// The input: grants credit, keeps a bounded backlog and settles deliveries.
#pragma once

#include "azure/lock_keeper.hpp"
#include "message/reader.hpp"
#include "replier.hpp"
#include "source.hpp"

#include <mqb/sdk/broker/adaptive_window.hpp>
#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

#include <deque>

namespace mqb::amqp1 {

// A delivery is in the backlog, then in the route, and then settled or returned. Invariants:
//   - The link gets no credit before the route asks for messages, so `check --connect` moves none.
//   - Credit is granted only while it, the backlog and the deliveries in the route together stay within the window.
//   - The socket is always read, so heartbeats and renewals continue while the route is paused.
class consumer final : public broker::consumer<pn_delivery_t*> {
public:
    consumer(const sdk::context& context, const config& options);
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& options);
    sdk::status control(sdk::control_call& call);

private:
    using receipt = pn_delivery_t*;

    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override {
        return is_reading_ && in_route_ == 0 ? client_.next_deadline() : broker::clock::time_point{};
    }
    pollfd watched() override { return client_.transport().watched(); }
    void interrupt() noexcept override { client_.transport().interrupt(); }
    bool can_run_inline(broker::inline_call) noexcept override {
        return is_reading_ && !locks_ && returned_.empty() && pn_link_queued(source_.input().raw()) == 0;
    }
    void take(sdk::batch& batch, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const receipt& delivery, const sdk::settle_entry& entry) override;
    void reply(const receipt&, sdk::message_view request, sdk::message_view response) override { replies_.send(request, response); }
    void give_back(const receipt& delivery) override {
        returned_.push_back(delivery);
        hurry();
    }
    void flush() override;
    std::optional<std::uint64_t> lag() override;

    void try_starting();
    void fill_backlog();
    void grant_credit();
    void release(receipt delivery);
    void release_returned();
    void end_deliveries() noexcept;
    void release_excess();

    config config_;
    const bool is_lag_probe_;  // it attaches no link, which could become the only active consumer of the queue
    const bool is_connect_check_;
    const bool delivers_pending_first_;
    broker::omissions omissions_{host()};
    message_reader reader_{host(), omissions_};
    broker::arrival arrival_;
    client client_{host(), config_};
    source source_;
    replier replies_{host(), config_, client_, omissions_};
    std::optional<lock_keeper> locks_;
    broker::adaptive_window window_;
    const std::size_t max_frames_;  // that Proton may have to hold if messages suddenly become large
    const std::size_t max_backlog_bytes_;

    bool is_reading_ = false;
    std::deque<received_message> backlog_;
    std::size_t backlog_bytes_ = 0;
    std::size_t expected_size_ = 128 << 10;                   // follows a larger message at once, and smaller ones gradually
    std::size_t in_route_ = 0;                                // includes decided_ and returned_
    std::vector<std::pair<receipt, std::uint64_t>> decided_;  // outcomes that wait for the replies of their call
    std::vector<receipt> returned_;
    int empty_drains_ = 0;  // requests to drain since the last delivery
    broker::pace quiet_;
    std::optional<broker::clock::time_point> excess_since_;
    std::optional<bool> is_releasing_harmless_;  // none: not asked on this connection
};

}  // namespace mqb::amqp1
