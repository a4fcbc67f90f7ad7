// The input that reads a listing: it serves the host's calls and saves the position.
#pragma once

#include "http_pages/listing_checkpoint.hpp"
#include "http_pages/pacing.hpp"
#include "http_pages/poller.hpp"

namespace mqb::http_pages {

// The checkpoint is written only during a receive or a settle, because the host's store may be gone at other times.
// Threads: the functions of sdk::consumer post their work to the session's thread, which owns all state.
class source {
public:
    // The session must outlive the source, and call `serve` on each tick. `pattern` is called on its thread.
    source(const sdk::context& context, listing plan, http_sink::session& session, std::function<request_pattern()> pattern);
    source(const source&) = delete;
    source& operator=(const source&) = delete;
    ~source() { session_.close(); }

    sdk::status connect(sdk::connect_call& call);
    sdk::status receive(sdk::receive_call& call);
    sdk::status settle(sdk::settle_call& call);
    void free_batch(void* batch);
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t operation);

    void serve();

private:
    template <class Call>
    sdk::status hand_over(Call& call, void (source::*work)(sdk::operation<Call>&));
    void load_position(sdk::operation<sdk::connect_call>& call);
    void begin_receive(sdk::operation<sdk::receive_call>& call);
    void record_settled(sdk::operation<sdk::settle_call>& call);
    void serve_receive();
    void save_position();

    const listing plan_;
    http_sink::session& session_;
    const std::function<request_pattern()> pattern_;
    const std::optional<support::checkpoint> checkpoint_;
    std::optional<position> saved_;  // set by the first connect
    record_queue queue_;
    poller poller_;
    request_permit permit_;
    sdk::operation<sdk::receive_call> receiving_;
    bool has_reported_end_ = false;  // of this poll, with everything settled
    sdk::checkpoint_control checkpoint_commands_;
};

}  // namespace mqb::http_pages
