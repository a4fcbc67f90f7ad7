// Serves the requests of `mqbridge tap` and the samples of the live page.
#pragma once

#include "core/result.hpp"
#include "host/config/text_fields.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/admin/server.hpp"
#include "host/server/routes/route_monitor.hpp"

#include <boost/asio/steady_timer.hpp>

namespace mqb::host::admin {

inline constexpr std::size_t max_tap_messages = 100, max_tap_bytes = 64 << 10;

// docs/extend/plugin-abi.md describes the members.
struct tap_request {
    std::string at, show, when;
    std::size_t count = 0, max_bytes = 0;
    std::uint64_t session = 0;
    config::text_fields text = {};  // from the route, not from the request
};

// A tap with `at`, `show` or `when` goes on sampling for a few seconds after a response, so that the next request misses nothing.
// The sessions poll, so that a route has nobody to wake.
//
// Threads: the supervisor's.
class tap_sessions {
public:
    tap_sessions(boost::asio::io_context& control, const scrubber& clean);
    ~tap_sessions();

    // Responds with {"messages": […]} as soon as there is one, and after a second at the latest. After a failure, it does not respond.
    [[nodiscard]] core::result<void> serve(const std::shared_ptr<route_probes>& probes, const tap_request& request, requests::answer give);

private:
    class session;

    [[nodiscard]] core::result<session*> open(const std::shared_ptr<route_probes>& probes, const tap_request& request);
    void schedule_poll();

    boost::asio::steady_timer timer_;
    const scrubber clean_;
    std::map<std::uint64_t, std::unique_ptr<session>> sessions_;
    std::uint64_t last_number_ = 0;
    bool is_polling_ = false;
};

}  // namespace mqb::host::admin
