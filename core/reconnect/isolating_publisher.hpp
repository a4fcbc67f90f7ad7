// Finds the messages at which an output keeps losing its connection, so that they fail alone instead of passing for an outage.
#pragma once

#include "core/call_pool.hpp"
#include "core/callbacks.hpp"
#include "core/errand.hpp"
#include "core/publisher.hpp"
#include "core/random_seed.hpp"

#include <deque>
#include <map>
#include <memory>
#include <random>
#include <set>

namespace mqb::core {

// Sits between a leaf and its reconnecting_publisher, in a route whose messages may overtake each other. Used by one route.
//
// States:
//   forwarding  Sends go straight to the leaf. A lost connection is recorded for the first unanswered message of each.
//   queueing    A suspect send has arrived. It and all later ones wait until the leaf is idle.
//   searching   The queued sends go in parts, one part at a time. A loss is followed by one immediate connect, and reaches the caller
//               only if no message can be blamed for it.
//
// A message is blamed if it loses the connection alone, another one (the witness) is delivered, and it then loses it again. Its outcome
// is `again`. From then on it is sent alone, and needs no witness unless an outage has been seen since the last delivery.
class isolating_publisher final : public publisher {
public:
    struct settings {
        std::uint64_t patience_ns = 0;  // from a message's first loss until a search
        bool is_concurrent = false;     // the leaf takes a flush beside a send
    };

    isolating_publisher(std::unique_ptr<publisher> leaf, settings chosen, mailbox& box, timers& clock);

    status connect(call& request) override;
    status send(send_call& request) override;
    status control(control_call& request) override;
    void cancel(call& request) override;
    status close(call& request) override { return leaf_->close(request); }
    void listen(event_sink* sink) override { leaf_->listen(sink); }

private:
    using id = decltype(message::id);
    template <class Call>
    struct forwarded : Call {
        isolating_publisher* self = nullptr;
        Call* upper = nullptr;  // null: spare
    };
    struct queued_send {
        send_call* upper = nullptr;
        std::vector<std::uint32_t> open;  // the messages without a result, in order
        status answer = status::ok;       // any other ends the send
    };
    struct part : errand_call<send_call> {
        send_call* upper = nullptr;
        std::vector<std::uint32_t> indexes;
    };
    struct loss_record {
        std::uint32_t count = 0;
        std::uint64_t first_ns = 0;
        std::uint64_t first_connection = 0;
    };

    status forward(send_call& request);
    send_call& finish(forwarded<send_call>& sent, status answer);
    control_call& finish(forwarded<control_call>& sent);
    void record_loss(const send_call& lost);
    [[nodiscard]] bool is_suspect(const send_call& request);

    void wake();
    void advance();
    void complete_finished();
    void end_search();
    errand search(queued_send& entry);
    errand judge(queued_send& entry, std::uint32_t index);
    errand send_witness(const queued_send& suspect);
    errand send_part(queued_send& entry, std::vector<std::uint32_t> indexes);
    errand reconnect();
    void collect(queued_send& entry, const part& sent, status answer);
    [[nodiscard]] std::vector<std::uint32_t> next_part(const queued_send& entry) const;
    void blame(queued_send& entry, std::uint32_t index);

    const std::unique_ptr<publisher> leaf_;
    const settings settings_;
    mailbox& box_;
    timers& clock_;
    call_pool<forwarded<send_call>> sends_;
    call_pool<forwarded<control_call>> controls_;
    std::uint32_t in_flight_ = 0;  // forwarded calls

    std::map<id, loss_record> losses_;
    std::set<id> blamed_;
    std::uint64_t last_loss_ns_ = 0;
    std::uint64_t connection_ = 0;          // counts the caller's connects
    std::uint64_t working_connection_ = 0;  // the last that delivered a forwarded message while a loss was recorded
    std::string cause_;                     // of the last loss in a search

    std::deque<queued_send> queue_;
    posted_callback wake_{box_, [this] { advance(); }};
    cancellation cancellation_;
    std::size_t singles_ = 0;  // so many more messages are sent alone
    bool is_searching_ = false;
    bool is_lost_ = false;        // in a search: the leaf needs a connect
    bool has_delivered_ = false;  // since the queued sends began to fail
    bool suspects_outage_ = false;
    std::minstd_rand random_{random_seed()};
};

}  // namespace mqb::core
