// The base of the two modes of an input. It has the connection, the received messages and the replies.
#pragma once

#include "message.hpp"
#include "support/origin_log.hpp"

#include <list>

namespace mqb::nats {

// The subject for the acknowledgement; nothing in core NATS.
using receipt = std::list<std::string>::const_iterator;

// The functions of broker::consumer that a reader needs.
struct reader_owner {
    std::function<bool()> is_stopping, is_asked;
    std::function<void(std::chrono::milliseconds)> hurry;
    std::function<void(std::string_view)> report_created, drop_reply;
    std::chrono::milliseconds tick;
};

// The public functions, their threads and their errors are those of broker::consumer.
class reader {
public:
    reader(sdk::host_ref host, const config& options, reader_owner owner) : host_(host), config_(options), owner_(std::move(owner)) {}
    reader(const reader&) = delete;
    virtual ~reader() = default;

    virtual void open() = 0;
    void close() noexcept;
    virtual void serve() = 0;
    virtual broker::clock::time_point next_idle_turn() noexcept;
    virtual pollfd watched() = 0;
    virtual void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) = 0;
    virtual bool is_drained() = 0;
    virtual void reply(sdk::message_view request, sdk::message_view response);
    virtual void record(const receipt& /*of*/, const sdk::settle_entry& /*entry*/) {}
    virtual void give_back(const receipt& /*of*/) {}
    virtual void flush() {}
    virtual bool can_run_inline() noexcept { return false; }
    virtual std::optional<std::uint64_t> lag() { return {}; }
    virtual void try_permissions() {}
    void unsubscribe();
    support::origin_log& origins() noexcept { return origins_; }

protected:
    // The last requests on a connection, which may be half open or broken.
    virtual void finish() = 0;
    // Drops what refers to the connection.
    virtual void forget_connection() noexcept {}

    void open_connection();
    // Sets the id and the metadata in arrival_. `position_id` gives the id of a message without its own, or nothing.
    void read_head(const message& received, const auto& position_id) {
        read_message(received, arrival_, left_out_);
        if (config_.plain_headers) broker::mark_headers(arrival_);
        if (!arrival_.id) arrival_.id = position_id();
        const std::string_view named = arrival_.id ? "" : header_of(received, "Nats-Msg-Id");
        if (!named.empty()) arrival_.id = sdk::id_from_text(named);
    }
    void count_markers(std::size_t count) const;
    void add_origin(const message& received);
    // Adds arrival_ with the payload of `received`, which may be null afterwards. Core NATS has no `sequence`.
    sdk::added_message add_arrival(sdk::batch& to, message& received, std::uint64_t sequence = 0);
    // Counts the replies whose requester has gone.
    void collect_reply_statuses();
    // The server sends a status to any one subscription that matches, which can be a wildcard of the input.
    void remove_reply_statuses();

    const sdk::host_ref host_;
    const config& config_;
    const reader_owner owner_;
    connector connector_{owner_.is_stopping};
    std::optional<connection> connection_;
    std::deque<message> backlog_;  // received and not given to the route
    broker::arrival arrival_;
    broker::pace quiet_;  // since the route last took a message
    bool is_unsubscribed_ = false;

private:
    void drop_unreceived_replies(std::size_t count) const;

    broker::omissions left_out_{host_};
    support::origin_log origins_;
    const std::string status_subject_ = config_.inbox(broker::unique_name());
    subscription reply_watch_;  // of status_subject_
    broker::pace replied_;
    bool has_warned_of_watch_ = false;
};

}  // namespace mqb::nats
