// The subscribers of one topic, and the messages that they have not acknowledged.
#pragma once

#include "bridge/wire.hpp"
#include "config.hpp"
#include "transport/call.hpp"

#include <mqb/sdk/host.hpp>

#include <bitset>
#include <list>
#include <map>
#include <unordered_map>

namespace mqb::grpc::bridge {

// Each subscriber gets every message that is added after its first subscription, and every unconfirmed one. For a subscriber, a message
// is unsent, sent or deferred (after a NACK) until it is acknowledged. The ids of the sent messages are distinct.
// A connected subscriber loses no message; the caller limits what it adds. An absent one is removed, with a warning, when room is needed.
// A durable subscriber is never removed, and a message stays unconfirmed until each of them has acknowledged it, connected or not.
//
// Threads: that of the listener's loop.
class subscriber_set {
public:
    // Receives the last ACK or first NACK of the durable subscribers or, if there are none, the first response of any subscriber.
    // After a NACK, no subscriber gets that message any more.
    using confirmation = std::function<void(const acknowledgement&)>;

    subscriber_set(sdk::host_ref host, std::vector<std::string> durable_names) : host_(host), durable_names_(std::move(durable_names)) {}

    bool empty() const noexcept { return subscribers_.empty(); }
    bool is_backlogged() const noexcept { return bytes_ >= backlog_bytes; }
    bool is_full() const noexcept { return bytes_ >= 2 * backlog_bytes; }
    // True if every message is confirmed, and no connected subscriber has one.
    bool is_settled() const noexcept;
    bool is_durable(std::string_view name) const { return durable_bits(name).any(); }
    // The quoted names of the durable subscribers that the oldest unconfirmed message waits for.
    std::string awaited_names() const;
    bool contains(std::string_view name) const;
    // True if the subscriber was removed for room and has not subscribed since.
    bool has_discarded(std::string_view name) const;

    // Replaces an earlier stream of that name. A subscriber without a name does not acknowledge.
    void subscribe(const call_ptr& stream, std::string_view name);
    // With `on_response`, the message is unconfirmed until that is called.
    void add(std::string bytes, std::string id, confirmation on_response = {});
    // False if the subscriber does not have the message.
    bool acknowledge(const acknowledgement& ack);
    void withdraw_unconfirmed();
    void send_all();
    void tick(std::chrono::steady_clock::time_point now);
    void close(std::string_view reason);

private:
    static constexpr std::size_t backlog_bytes = 16 << 20;
    static constexpr std::size_t max_subscribers = config::max_subscribers;
    static constexpr std::size_t max_discarded_names = 1024;

    using durable_set = std::bitset<max_subscribers>;  // by index in durable_names_

    // Counts itself in `total` for as long as it exists.
    struct held_message {
        held_message(std::size_t& total_bytes, std::uint64_t position, std::string serialized, std::string message_id);
        held_message(const held_message&) = delete;
        ~held_message() { total -= cost(); }
        std::size_t cost() const noexcept;

        std::size_t& total;
        const std::uint64_t number;
        const std::string bytes, id;
        confirmation on_response;
        durable_set acknowledged_by;
    };
    using message_ptr = std::shared_ptr<held_message>;
    using message_sequence = std::map<std::uint64_t, message_ptr>;  // by number
    struct subscriber {
        std::string name;
        call_ptr stream;
        message_sequence unsent, deferred;
        std::unordered_map<std::string_view, message_ptr> sent;  // by id
        bool is_absence_reported = false;

        bool is_absent() const noexcept { return !stream->is_open(); }
        std::size_t backlog() const noexcept { return unsent.size() + deferred.size() + sent.size(); }
        void send();
    };

    subscriber* find(std::string_view name);
    durable_set durable_bits(std::string_view name) const;
    bool decides(const held_message& message, const acknowledgement& ack) const;
    void report_absences();
    void withdraw(const held_message& message);
    bool remove_absent_subscriber();
    void report_loss(const subscriber& receiver, std::string_view cause) const;

    const sdk::host_ref host_;
    const std::vector<std::string> durable_names_;
    std::size_t bytes_ = 0;
    std::uint64_t last_number_ = 0;
    std::list<subscriber> subscribers_;
    std::list<std::string> discarded_names_;  // oldest first
    message_sequence unconfirmed_;
    std::chrono::steady_clock::time_point next_redelivery_;
};

}  // namespace mqb::grpc::bridge
