#include "embedding/publisher.hpp"

#include "embedding/detail/awaiting.hpp"
#include "embedding/detail/endpoint_slot.hpp"
#include "embedding/detail/open_publisher.hpp"
#include "embedding/detail/self_wait.hpp"

#include <utility>

namespace mqb::embedding {

publisher::publisher(std::shared_ptr<endpoint_slot> what, std::chrono::milliseconds timeout) noexcept
    : what_(std::move(what)), timeout_(timeout) {}
publisher::publisher(publisher&&) noexcept = default;

publisher& publisher::operator=(publisher&& other) noexcept {
    if (this != &other) {
        if (what_) close(), what_->let_go();
        what_ = std::move(other.what_);
        timeout_ = other.timeout_;
    }
    return *this;
}

publisher::~publisher() {
    if (what_) close(), what_->let_go();
}

std::vector<sent> publisher::send_batch(std::vector<message> messages) { return send_batch(std::move(messages), timeout_); }

std::vector<sent> publisher::send_batch(std::vector<message> messages, std::chrono::milliseconds timeout) {
    const auto what = std::make_shared<send_request>(std::move(messages));
    const auto target = what_->submit(what);
    if (!wait_for_send(static_cast<open_publisher&>(*target), what, timeout)) {
        what->has_timed_out = true;
        target->cancel(*what);
        // One that does not come back from its output even then.
        if (!what->wait_for(occupant::grace)) what->fail("the output did not complete the send, even after it was cancelled");
    }
    return std::move(what->result);
}

sent publisher::send(message one) {
    std::vector<message> all;
    all.push_back(std::move(one));
    return std::move(send_batch(std::move(all)).front());
}

boost::asio::awaitable<std::vector<sent>> publisher::async_send_batch(std::vector<message> messages) {
    const auto what = std::make_shared<send_request>(std::move(messages));
    const auto target = what_->submit(what);
    auto waiting = until_done(target, what);
    co_await std::move(waiting);
    co_return std::move(what->result);
}

bool publisher::is_connected() const { return what_->is_connected(); }

void publisher::close() { what_->close(); }

}  // namespace mqb::embedding
