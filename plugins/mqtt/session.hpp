// session: one connection of libmosquitto whose socket we drive. The library queues the PUBACK of a message as it reads it, and writes
// nothing but in write(): who does not call that has acknowledged nothing (C034).
#pragma once

#include "capabilities.hpp"
#include "filter_set.hpp"
#include "message.hpp"
#include "websocket_relay.hpp"

#include <mqb/sdk/broker/endpoint.hpp>

#include <deque>
#include <span>

namespace mqb::mqtt {

// libmosquitto has dropped the connection because of a packet, or the broker because one of ours was too large.
struct protocol_error : sdk::failure {
    explicit protocol_error(const sdk::failure& why) : failure(why) {}
};

// The broker has refused the user or the client id. Mosquitto does not say which.
struct refused_login : sdk::failure {
    explicit refused_login(const sdk::failure& why) : failure(why) {}
};

// What the end of a connection says about the messages that were in flight.
enum class ending {
    outage,            // nothing: it has not ended, or the reason concerns the broker or the network
    possible_refusal,  // one of them may have caused it, because a broker may refuse a message by closing the connection
    oversized_packet,  // the broker says that one of them is too large
};

struct subscriptions {
    std::vector<std::string> filters;
    std::vector<std::string> removed = {};  // from a resumed session; a round trip lasts until the broker has confirmed that
    std::vector<std::string> former = {};   // no longer subscribed to, but a resumed session may still have their messages
    bool inspects_first = false;            // a resumed session may be another route's, so its first message is awaited before subscribing
    bool has_had_retained = false;          // MQTT 3.1.1 sends them again to a resumed session, which then skips them
};

// Threads: one at a time. Errors: bad_config for what the broker refuses, else disconnected.
class session {
public:
    struct confirmation {
        int packet, reason;
    };

    // Gets a message with the payload still in the library's buffer, and not in `message`. Returns false to have it queued.
    using receiver = std::function<bool(const incoming& message, std::string_view payload)>;

    // Connects, and subscribes to the filters. Ends early when `is_stopping()`. The first message may be there afterwards.
    session(const config& with, const broker::url& server, const std::string& id, subscriptions wanted, broker::omissions& left_out,
            const std::function<bool()>& is_stopping);
    session(const session&) = delete;

    int socket() const noexcept { return mosquitto_socket(get()); }
    pollfd watched(bool reads, bool writes) const noexcept;
    // Takes a packet or a few; false: nothing is there. While `messages` is empty, each message is first offered to `take`.
    // Throws bad_config for another route's message, which stays in `messages` so that nothing acknowledges it.
    bool read(const receiver& take = {});
    // The socket counts as readable only when that many confirmations can have arrived, or the connection has ended.
    void wake_after(std::size_t confirmation_count) noexcept;
    // From 2.0.12 on, libmosquitto takes Mosquitto's PUBACK for an oversized message for a protocol error, and does not name the message.
    // After this call, read() finds such a confirmation itself if it is the first packet. That costs a system call for each read.
    void watch_for_size_refusals() noexcept { watches_refusals_ = true; }
    ending how_ended() const noexcept { return ending_; }
    // All that is queued, as far as the socket takes it; pings, and notices a broker that does not answer.
    void write();
    // The same without the ping, whose answer would be late behind unread messages.
    void write_queued();
    // When write() has to send a ping, or finds that the last one has no response.
    broker::clock::time_point next_ping() const noexcept;
    bool has_unwritten() const noexcept { return mosquitto_want_write(get()); }
    // Of the payloads that were published since the library's queue was last empty.
    std::size_t queued_bytes() const noexcept { return queued_bytes_; }
    // In the place of write(): a ping past the queue, so that the broker waits for as long as the route needs.
    void keep_alive();
    // Waits for the broker to have read everything; false: it has not within `patience`. with_queue: writes that, and DISCONNECT.
    bool part(bool with_queue, std::chrono::milliseconds patience = std::chrono::seconds(1)) noexcept;
    // Reads and writes until `holds()`, and fails after connect_timeout without data. Stops writing at the first message.
    void wait_until(const std::function<bool()>& holds, const std::function<bool()>& is_stopping);

    // Subscribes and waits for the broker's decision, for a check. Acknowledges no message, and leaves the session fit only for closing.
    void probe_subscriptions(std::vector<std::string> filters, const std::function<bool()>& is_stopping);
    bool is_subscribed() const noexcept { return pending_subscriptions_.empty(); }

    // From the broker's CONNACK.
    bool is_resumed() const noexcept { return is_resumed_; }
    const capabilities& announced() const noexcept { return announced_; }
    const broker::url& server() const noexcept { return server_; }

    // The number of its packet. Throws rejected. `address` may be null.
    int publish(const std::string& topic, int qos, bool retains, sdk::message_view message, const broker::addressing* address);
    // Asks something that changes nothing; the answer comes behind what the broker has sent so far.
    void start_round_trip();
    bool is_in_round_trip() const noexcept { return round_trips_ != 0; }

    // What read() and write() have brought; the caller takes them out.
    std::deque<incoming> messages;
    std::vector<confirmation> confirmations;
    std::uint32_t skipped_retained = 0;

private:
    mosquitto* get() const noexcept { return handle_.get(); }
    void set_callbacks();
    void set_access();
    void set_will();
    void connect(const std::function<bool()>& is_stopping);
    // Queues the requests. read() throws if the broker refuses one.
    void subscribe(subscriptions wanted);
    void check_grants(int packet, std::span<const int> granted);
    sdk::failure connect_failure(int error, const std::string& reason) const;
    void clear_tls_errors() const noexcept;
    std::optional<confirmation> peek_size_refusal() const;
    void take_message(const mosquitto_message& message, const mosquitto_property* properties);
    void check_ownership(const char* topic) const;
    std::size_t packet_size(std::size_t topic, int qos, std::size_t properties, std::size_t payload) const noexcept;
    void require(int error);
    static void on(void* self, const auto& work) noexcept;

    const config config_;
    const broker::url server_;
    const std::string address_, id_;
    const filter_set filters_, former_filters_;
    const bool has_had_retained_;
    broker::omissions& left_out_;
    broker::owned<mosquitto, mosquitto_destroy> handle_;
    std::optional<websocket_relay> relay_;
    std::exception_ptr thrown_;  // in a callback
    std::string logged_;         // errors, which say more than their codes
    std::uint64_t callbacks_ = 0;
    const receiver* receiver_ = nullptr;  // during read()
    std::size_t queued_bytes_ = 0;
    std::size_t queued_packets_ = 0;  // an estimate, since the same moment
    int low_watermark_ = 1;           // of the socket, in bytes
    int round_trips_ = 0;
    std::map<int, std::vector<std::string>> pending_subscriptions_;  // by packet
    bool is_v5_ = false;
    bool is_connected_ = false, is_resumed_ = false;
    bool has_published_ = false, watches_refusals_ = false;
    ending ending_ = ending::outage;
    capabilities announced_;
    broker::pace ping_, written_;
};

}  // namespace mqb::mqtt
