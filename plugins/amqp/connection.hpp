// connection: one connection of rabbitmq-c with one channel for messages and one for requests that may be refused, read without waiting.
#pragma once

#include "properties.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

namespace mqb::amqp {

constexpr amqp_channel_t channel = 1, side_channel = 2;

constexpr std::string_view consumer_tag_prefix = "mqbridge-";

// Why the broker has closed a channel.
struct refusal {
    int code;
    std::string text;
};

// Names the permission for a method that the broker has refused with this text. Empty if the text names it, as in RabbitMQ 4.
std::string_view permission_hint(amqp_method_number_t method, std::string_view text) noexcept;

// The broker has ended the consumer with basic.cancel. The connection is still usable.
struct consumer_cancelled : sdk::failure {
    explicit consumer_cancelled(const std::string& text) : sdk::failure(sdk::status::disconnected, text) {}
};

struct queue_counts {
    std::uint32_t messages = 0, consumers = 0;
};

// What the broker sends unasked.
struct incoming {
    enum class kind { delivery, returned, ack, nack } what = kind::delivery;
    std::uint64_t tag = 0;
    bool is_multiple = false, is_redelivered = false;
    std::string why;                // it was returned
    std::size_t returned_from = 0;  // as hash_of_destination
    broker::arrival head;
    std::string body;
    std::uint32_t consumer = 0;                   // the number in the consumer tag of a delivery
    std::string exchange = {}, routing_key = {};  // of a delivery

    std::size_t size() const noexcept { return body.size() + head.metadata().raw().size; }
};

inline std::size_t hash_of_destination(std::string_view exchange, std::string_view key) noexcept {
    return std::hash<std::string_view>{}(exchange)*31 + std::hash<std::string_view>{}(key);
}

// Threads: one, but for interrupt. Errors: bad_config for what the broker refuses while it is set up, else disconnected.
class connection {
public:
    connection(sdk::host_ref host, const config& with) : host_(host), config_(with) {}

    // To the first server that answers, beginning with that of the last connection, or with that of `beside`.
    void open(const connection* beside = nullptr);
    // For one that does not publish: the broker exceeds frame_max where it has added headers, such as x-death.
    void take_large_frames();
    // in_order: waits until the broker has seen everything.
    void close(bool in_order) noexcept;
    // [any] Ends a call that blocks, and the connection with it.
    void interrupt() noexcept;
    int socket() const noexcept { return socket_; }

    const std::string& address() const noexcept { return address_; }
    amqp_connection_state_t get() const noexcept { return state_.get(); }
    bool is_rabbitmq() const noexcept;
    // The broker's entry in its table of capabilities. Some brokers have a feature without announcing it.
    std::optional<bool> capability(std::string_view name) const noexcept;

    // Each waits for its answer.
    // `request` makes calls of the library on side_channel, and stops at the first that fails. A refusal leaves the connection usable.
    std::optional<refusal> attempt(const std::function<void()>& request);
    void close_side_channel();
    void make_round_trip();
    std::uint32_t consumers_of(std::string_view queue);
    void set_prefetch(std::uint16_t count);
    void consume(std::string_view queue, std::uint32_t consumer, std::optional<amqp_field_value_t> stream_offset);
    void consume_without_acknowledging(std::string_view queue);
    void select_confirms();
    // Each is the last thing that its connection does.
    void try_reading(std::string_view queue);
    void try_writing(std::string_view exchange, std::string_view key);

    // Null: nothing whole is there. Valid until the next call, and may be moved from. Keeps the heartbeats going.
    incoming* next();
    // When next() has to send a heartbeat, or may find that those of the broker are missing.
    broker::clock::time_point next_heartbeat() const noexcept;
    // next() reads the answer. counts() is empty until the latest request has one.
    void request_counts(std::string_view queue);
    std::optional<queue_counts> counts() const noexcept { return pending_counts_ == 0 ? std::optional(counts_) : std::nullopt; }
    // In the place of next() while nothing may be read.
    void keep_alive();
    bool is_blocked() const noexcept { return is_blocked_; }  // by an alarm of the broker

    // The library waits if the socket has no room for a frame.
    bool can_write_at_once(std::size_t bytes) const noexcept;
    // Throws rejected for what the broker would close the channel for.
    void publish(std::string_view exchange, std::string_view key, bool is_mandatory, sdk::message_view message,
                 const broker::addressing* address);
    void acknowledge(std::uint64_t tag, bool and_earlier);
    void reject(std::uint64_t tag);
    // Returns a message that has not failed.
    void requeue(std::uint64_t tag);
    void add_consumer(std::string_view queue, std::uint32_t consumer, std::uint16_t prefetch,
                      std::optional<amqp_field_value_t> stream_offset);
    void cancel_consumer(std::uint32_t consumer);
    // Sends what the functions above have written.
    void flush() noexcept { cork(false); }

private:
    void open_at(const broker::url& server);
    amqp_socket_t* tls_socket(const std::string& host);
    void resize_frames(int frame_max);
    void create_small_pools();
    void send_heartbeat();
    void log_in(const broker::url& server);
    void require_login(const amqp_rpc_reply_t& reply, bool is_external);
    bool close_channel() noexcept;
    void cork(bool is_on) noexcept;
    bool take_method(const amqp_method_t& method);
    void require(int status) const;
    void require(const amqp_rpc_reply_t& reply);
    void require_answer() { require(amqp_get_rpc_reply(get())); }

    const sdk::host_ref host_;
    const config& config_;
    broker::failover failover_;
    std::string address_;
    bool is_encrypted_ = false;
    broker::omissions left_out_{host_};
    property_writer writer_{host_, config_, left_out_};
    broker::owned<amqp_connection_state_t_, amqp_destroy_connection> state_;
    std::mutex mutex_;  // of socket_, against interrupt
    int socket_ = -1;   // a duplicate: the library closes its own when it likes
    incoming next_;
    queue_counts counts_;
    std::size_t pending_counts_ = 0;
    std::uint64_t body_size_ = 0;
    // The broker reveals its limit only by closing a channel. It can be changed, so it applies only to the next connection to that server.
    std::uint64_t size_limit_ = UINT64_MAX, next_size_limit_ = UINT64_MAX;
    std::unique_ptr<char[]> properties_buffer_;  // allocated by the first publish()
    broker::pace heartbeat_;
    broker::pace beat_sent_;  // never later than the time that the library keeps for itself
    bool is_blocked_ = false, is_corked_ = false, has_side_channel_ = false;
};

}  // namespace mqb::amqp
