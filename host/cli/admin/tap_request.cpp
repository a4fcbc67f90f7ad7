#include "host/cli/admin/tap_request.hpp"

#include "host/cli/admin/message_preview.hpp"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::host::admin {

namespace {

// It polls, so that the route has nobody to wake.
struct waiting_tap : std::enable_shared_from_this<waiting_tap> {
    explicit waiting_tap(boost::asio::io_context& control) : timer(control) {}

    void poll(int times_left) {
        if (times_left == 0 || probes->tap.has_messages(sampler)) return respond();
        timer.expires_after(std::chrono::milliseconds{50});
        timer.async_wait([self = shared_from_this(), times_left](const boost::system::error_code&) { self->poll(times_left - 1); });
    }

    void respond() {
        boost::json::array messages;
        for (const sampled_message& message : probes->tap.detach(sampler)) messages.push_back(preview_of(message, max_bytes, clean));
        give(boost::json::serialize(boost::json::object{{"messages", std::move(messages)}}));
    }

    boost::asio::steady_timer timer;
    std::shared_ptr<route_probes> probes;
    tap_point::handle sampler;
    std::size_t max_bytes = 0;
    scrubber clean;
    requests::answer give;
};

}  // namespace

void serve_tap(boost::asio::io_context& control, std::shared_ptr<route_probes> probes, std::size_t max_messages, std::size_t max_bytes,
               const scrubber& clean, requests::answer give) {
    const auto tap = std::make_shared<waiting_tap>(control);
    tap->max_bytes = std::min(max_bytes, max_tap_bytes);
    tap->sampler = probes->tap.attach(std::min(max_messages, max_tap_messages), tap->max_bytes + preview_margin);
    tap->probes = std::move(probes);
    tap->clean = clean;
    tap->give = std::move(give);
    tap->poll(20);
}

}  // namespace mqb::host::admin
