// Requests the pages or the stream of a listing, and queues their records.
#pragma once

#include "http_pages/pager.hpp"
#include "http_pages/record_queue.hpp"
#include "http_pages/stream_decoder.hpp"
#include "http_sink/session.hpp"

namespace mqb::http_pages {

// The configured request with its current secrets, and with placeholders.
struct request_pattern {
    std::string url, body;
    sdk::metadata_block headers = {};  // besides those that the session adds; names in lower case
};

// States: waiting -> requesting -> waiting, redirected, exhausted or failed. Only `start` sends a request, and `failed` is final.
// A failed request leaves the position unchanged. Threads: that of the session.
class poller final : private http_sink::authenticated_call {
public:
    // Borrows its arguments. `on_progress` is posted to the session whenever the state or the queue has changed.
    poller(const sdk::context& context, const listing& plan, http_sink::session& session, record_queue& queue,
           std::function<void()> on_progress);

    void log_limit() const;
    void log_start(bool has_saved_position) const;
    void move_to(position place);
    bool is_due() const noexcept;
    void start(const request_pattern& pattern);
    // Continues a stream once the queue has room. Neither a pause nor the wait for the header counts as silence.
    void serve_stream();
    // The last page has been read, or a stream has been silent for an interval.
    bool is_exhausted() const noexcept;
    // Before this time, the passing of time alone changes none of its answers.
    http_client::clock::time_point quiet_until() const noexcept;
    // The error that stops the route, once the records before it are settled or have had some time for that.
    const std::string* fatal_error() const noexcept;

private:
    using clock = http_client::clock;
    enum class state { waiting, requesting, redirected, exhausted, failed };
    struct open_stream {
        stream_decoder decoder;
        item_splitter splitter;
    };

    void aim(const request_pattern& pattern);
    void set_headers(const request_pattern& pattern);
    bool on_data(std::string_view data) override;
    void begin_stream();
    void queue_stream_items();
    void on_result() override;
    void take_response();
    void take_refusal();
    void take_page();
    void end_poll();
    void wait(state next, std::chrono::milliseconds delay);
    void report_success();
    void report_failure(const sdk::failure& error);

    const sdk::host_ref host_;
    const listing& plan_;
    http_sink::session& session_;
    record_queue& queue_;
    const std::function<void()> on_progress_;
    pager pager_;
    request_target target_;
    std::optional<open_stream> stream_;
    std::string stream_error_, last_error_;
    clock::time_point next_request_, last_activity_;
    std::chrono::milliseconds idle_delay_{}, retry_delay_{};
    state state_ = state::waiting;
    const bool drains_;
    const std::size_t max_waiting_bytes_;
    bool has_succeeded_ = false, is_failing_ = false, is_paused_ = false, has_ended_poll_ = false;
};

}  // namespace mqb::http_pages
