// One route's share of a listener: it admits requests and queues their messages.
#pragma once

#include "header_reader.hpp"
#include "server/access.hpp"
#include "server/exchange.hpp"

#include <atomic>

namespace mqb::http {

struct receipt {
    std::shared_ptr<exchange> from;     // null if the request has been answered already
    std::optional<std::uint64_t> item;  // its index in a streamed request
    net::clock::time_point deadline;
    codec::compression reply_coding = codec::compression::none;
};

// What the host reports in the control `route.state`.
enum class route_state {
    accepting,
    finishing,  // it takes no messages, but completes those that it has
    blocked
};

// Threads: that of the listener, except for the queue and the functions that return settings.
class service : public std::enable_shared_from_this<service> {
public:
    enum counter { requests_refused, requests_timed_out, requests_incomplete, late_replies, counter_count };
    static constexpr std::size_t backlog_messages = 4096;

    // Throws bad_config.
    service(const sdk::context& context, config with);

    const config& settings() const noexcept { return settings_; }
    const std::string& route() const noexcept { return route_; }
    const std::string& path() const noexcept { return path_; }      // empty: any
    const std::string& method() const noexcept { return method_; }  // empty: several
    bool takes_method(std::string_view method) const noexcept;
    // For the header Allow. Only for a service that refuses some method.
    std::string_view allowed_methods() const noexcept { return method_.empty() ? std::string_view("POST, PUT, PATCH") : method_; }
    const std::string& id_header() const noexcept { return id_header_; }
    access_check& access() noexcept { return access_; }
    net::inbox<receipt>& queue() noexcept { return queue_; }

    void open(net::event_loop& loop);
    // Refuses new requests. The queued ones can still be received.
    void stop();
    // Refuses the queued requests too, and no longer uses the host.
    void close();
    bool is_open() const noexcept { return is_open_; }
    bool is_closed() const noexcept { return is_closed_; }
    void tick(net::clock::time_point now);
    // After a tick: further ones have no effect until a request arrives or the route's state changes.
    bool is_idle() const noexcept;
    void set_route_state(route_state state);
    // The requests that the route has taken will not be settled soon.
    bool is_route_blocked() const noexcept { return is_refusing_ && route_state_ == route_state::blocked; }

    // Null if the request has been answered.
    std::shared_ptr<exchange> begin(const request_head& head, std::string_view path, std::string_view query, responder& to,
                                    std::int32_t stream);

    // A probe is a HEAD or OPTIONS request that gets its response without a message. `allowed` lists the methods of its path.
    bool is_probe(std::string_view method) const noexcept;
    void answer_probe(const request_head& head, std::string_view allowed, responder& to, std::int32_t stream);

    // For exchanges.
    void respond(responder& to, std::int32_t stream, response answer);
    bool has_room() const noexcept { return queue_.size() < settings_.internal_buffer_size; }
    bool is_overloaded() const noexcept { return queue_.bytes() + sending_bytes_ > settings_.memory_budget(); }
    std::size_t backlog_bytes() const noexcept { return std::min<std::size_t>(read_ahead_bytes_, 4 << 20); }
    // Bodies should stay in their sockets for now. It implies a backlog. With fire_and_forget, internal_buffer_size is the limit.
    bool has_read_enough() const noexcept { return !settings_.fire_and_forget && queue_.bytes() >= read_ahead_bytes_; }
    bool has_backlog() const noexcept { return queue_.size() >= backlog_messages || queue_.bytes() >= backlog_bytes(); }
    // Calls `resume` once there is no backlog, if the request still exists.
    void after_backlog(std::weak_ptr<exchange> request, std::function<void()> resume);
    void enqueue(net::incoming message, receipt with);
    // False if the memory budget does not allow it.
    bool change_share(std::size_t before, std::size_t after) noexcept;
    void defer(std::shared_ptr<exchange> one);
    // Reports to the host that nobody waits for the replies to this request.
    void add_departure(std::shared_ptr<exchange> request);
    void count(counter which) noexcept { ++counts_[which]; }
    // For the host's threads: an event from the listener's thread could arrive while the host frees the input.
    // Returns whether there were any.
    bool report_counts();
    void warn(std::string_view text) const;
    void warn_of_timeout();

    static response accepted() { return text_response(202, "Message accepted for processing"); }
    static response overloaded() { return unavailable("The route is overloaded"); }
    static response stopping() { return unavailable("The route is not running"); }
    static response not_delivering() { return unavailable("The route cannot deliver messages at the moment"); }
    static response undecodable(codec::compression coding, const std::exception& error);
    response too_large() const;

private:
    struct paused_request {
        std::weak_ptr<exchange> request;
        std::function<void()> resume;
    };

    // Threads: any.
    void check_backlog();
    void resume_paused();
    bool has_allowed_origin(sdk::metadata_view headers) const;
    std::optional<response> refusal(const request_head& head, bool is_stream);
    net::incoming message_of(const request_head& head, std::string_view path, std::string_view query);
    void report_departures();
    void run_deferred();
    void shed_load(net::clock::time_point now);

    const sdk::host_ref host_;
    const config settings_;
    const std::string route_, path_;
    const bool takes_any_method_;
    std::string method_, id_header_;
    access_check access_;
    header_reader headers_;
    const std::unique_ptr<formats::format> format_;  // null without the option
    const std::size_t read_ahead_bytes_;
    net::inbox<receipt> queue_{[this] { check_backlog(); }};

    net::event_loop* loop_ = nullptr;
    std::atomic<bool> is_closed_{false};  // also read by a route that replaces this one
    bool is_open_ = false, has_warned_of_timeout_ = false;
    std::size_t receiving_bytes_ = 0, sending_bytes_ = 0;
    std::deque<std::shared_ptr<exchange>> deferred_;
    std::vector<paused_request> paused_;
    std::atomic<bool> has_paused_{false};
    std::array<std::atomic<std::int64_t>, counter_count> counts_{};  // not yet reported
    bool had_request_ = false;                                       // since the last tick
    bool is_quiet_ = false;                                          // for a second before the last tick
    net::clock::time_point last_request_;
    std::vector<std::shared_ptr<exchange>> departures_;  // not yet reported
    route_state route_state_ = route_state::accepting;
    net::clock::time_point last_accepting_;
    bool is_refusing_ = false;  // the route has not accepted messages for a second, so this is more than a quick reconnect
};

}  // namespace mqb::http
