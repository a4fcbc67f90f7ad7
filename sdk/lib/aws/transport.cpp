#include "transport.hpp"

#include "support/interrupter.hpp"

namespace mqb::aws {

transport::transport(http_client::client_options options, std::atomic<bool>& is_interrupted)
    : is_interrupted_(is_interrupted), client_(std::move(options)) {
    client_.open();
}

bool transport::exchange::on_data(std::string_view data) {
    if (response.body.empty()) response.body.reserve(expected_bytes);
    return transfer::on_data(data);
}

void transport::exchange::on_done() {
    transport& owner = *owner_;
    const std::lock_guard lock(owner.mutex_);
    is_done_ = true;
    owner.running_.erase(this);  // may destroy this
    owner.completed_.notify_all();
    owner.bell_.ring();
}

void transport::start(const std::shared_ptr<exchange>& one) {
    one->owner_ = this;
    one->request.is_stream = true;  // HTTP/1.1, and an object's Content-Encoding is not decoded
    {
        const std::lock_guard lock(mutex_);
        running_.emplace(one.get(), one);
    }
    client_.post([this, raw = one.get()] {
        try {
            client_.start(*raw);
        } catch (const std::exception& error) {
            raw->response.failure = http_client::fault::not_connected;
            raw->response.error = error.what();
            raw->on_done();
        }
    });
}

void transport::wait(const exchange& one) {
    const auto began = std::chrono::steady_clock::now();
    std::unique_lock lock(mutex_);
    is_interrupted_ = false;
    while (!completed_.wait_for(lock, std::chrono::milliseconds(100), [&] { return one.is_done(); }))
        if (std::chrono::steady_clock::now() - began >= support::cancellation_grace && is_interrupted_)
            throw sdk::disconnected("the request was cancelled");
}

}  // namespace mqb::aws
