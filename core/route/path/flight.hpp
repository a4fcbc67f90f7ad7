// flight: one batch on its way through a route, from its receive to its last settlement.
#pragma once

#include "core/call.hpp"
#include "core/middlewares/buffer/buffer_publisher.hpp"
#include "core/owned_message.hpp"
#include "core/stall.hpp"
#include "core/timers.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace mqb::core {

class flight_sender;
class route_worker;
class running_route;
struct flight;

// A flush of one publisher, and what is known of the messages that it buffers.
struct flushing : send_call {
    running_route* self = nullptr;  // unused; kept because this header is public
    publisher* to = nullptr;
    const char* path = nullptr;  // unused, like `self`
    bool holds = false;          // something was sent, or came back, since the last flush that worked
    bool is_new = false;         // something was sent since the last flush
    bool pending = false;
    status answer = status::ok;
};

// One way to the output: there are as many as workers, or one.
struct route_slot {
    std::size_t number = 0;
    publisher* top = nullptr;
    std::shared_ptr<route_worker> worker;      // unused; kept because this header is public
    std::unique_ptr<buffer_publisher> joined;  // likewise
    std::deque<flight*> queue;                 // with order_by: what only this one may send, in order
    std::uint32_t busy = 0;                    // flights in sending, pausing or settling
    std::uint32_t failed = 0;                  // of those that are busy: something of them came back
    flushing flush;                            // unused, like `worker`
};

// A received batch that several flights share.
struct shared_batch {
    void* batch = nullptr;
    std::uint32_t flights = 0;
};

// ready -> sending -> settling -> done; sending -> pausing -> sending when something is sent again.
struct flight {
    enum class stage : std::uint8_t { ready, sending, pausing, settling, done };

    struct send_part : send_call {
        flight* self = nullptr;
        std::uint64_t delay_ns = 0;  // what the output asked for before the next try
    };
    struct settle_part : settle_call {
        flight* self = nullptr;
    };
    // What is left to be sent again from here.
    struct remainder {
        std::vector<std::uint32_t> index;
        std::vector<std::uint32_t> tried;
        std::uint64_t not_before_ns = 0;
        void add(std::uint32_t i, std::uint32_t times) {
            index.push_back(i);
            tried.push_back(times);
        }
    };
    struct pause : timer {
        flight* self = nullptr;
        bool pending = false;
    };

    running_route* route = nullptr;  // unused; kept because this header is public
    stage at = stage::ready;
    std::uint64_t sequence = 0;  // in the order of the receives
    route_slot* slot = nullptr;  // where it is sent
    void* batch = nullptr;
    std::shared_ptr<shared_batch> share;  // where it is a part of a batch
    message_list messages;
    std::uint32_t unsettled = 0;        // messages that were not given to the input for settlement yet
    bool goes_on = false;               // unused; kept because this header is public
    std::uint64_t first_failed_at = 0;  // ns since 1970; 0: nothing of it has failed
    std::uint32_t tries = 0;            // in a row without progress, of what is sent again in its place
    send_part send;
    std::vector<outcome> outcomes;     // of the messages of the present send
    std::vector<message> again;        // what is left to be sent, when it is only a part
    std::vector<std::uint32_t> index;  // of the batch, for each of those; empty: all
    std::vector<std::uint32_t> tried;  // how often, for each of those; empty: never
    settle_part settle;
    std::vector<settle_entry> entries;
    std::vector<outcome> settled;
    std::vector<std::pair<std::uint32_t, owned_message>> responses;  // by position in the present send
    pause timer;
    std::uint64_t received_ns = 0, sent_ns = 0;  // steady time; only with an observer
    flight_sender* sender = nullptr;
    std::uint32_t front = 0;               // while it is retried in place: the message of the batch that it waits for
    setback last_failure;                  // of that message
    bool is_recalled = false;              // its present or next send is cancelled for a skip, which uses no attempts
    std::optional<std::uint32_t> skipped;  // the message of the batch that the review of that send rejects

    std::vector<std::uint32_t> departed;  // the messages of the batch that the waiting room has taken since the last send began

    mutable std::vector<std::optional<std::uint64_t>> keys;  // see key_of

    // The value of order_by for a message of the batch. It is computed once, because a flight can be sent many times.
    template <class OrderBy>
    [[nodiscard]] std::uint64_t key_of(std::uint32_t in_batch, const OrderBy& order_by) const {
        keys.resize(messages.count);
        std::optional<std::uint64_t>& key = keys[in_batch];
        if (!key) key = order_by(messages[in_batch]);
        return *key;
    }

    // The messages of its present or next send.
    [[nodiscard]] message_list sent_messages() const noexcept {
        return index.empty() ? messages : message_list{std::span<const message>{again}};
    }

    // These are the messages of its next send.
    void keep_only(std::vector<std::uint32_t> indexes, std::vector<std::uint32_t> times) {
        index = std::move(indexes);
        tried = std::move(times);
        again.clear();
        for (const std::uint32_t kept : index) again.push_back(messages.copy(kept));
    }

    [[nodiscard]] std::uint32_t tries_of(std::uint32_t k) const noexcept { return tried.empty() ? 0 : tried[k]; }
    [[nodiscard]] std::uint32_t batch_index(std::uint32_t k) const noexcept { return index.empty() ? k : index[k]; }
    // These two are about the last send.
    [[nodiscard]] bool has_delivered() const noexcept { return std::ranges::any_of(outcomes, &outcome::delivered); }
    [[nodiscard]] bool came_back_unsent() const noexcept {
        return std::ranges::all_of(outcomes, [](const outcome& result) { return result.sent() == send_result::unsent; });
    }
};

}  // namespace mqb::core
