// Lets an input that acknowledges everything at once read on while a request waits for its reply.
#pragma once

#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/route_settings.hpp>

#include <algorithm>
#include <chrono>

namespace mqb::sdk::broker {

// A unit is all that the input has read since it last had no unsettled message. A crash repeats the whole unit, so it grows beyond one
// batch only if it holds a request, only after a prompt service would have replied, and only up to a limit.
class request_overlap {
public:
    explicit request_overlap(const sdk::context& context) noexcept
        : max_messages_(std::min<std::size_t>(std::size_t{context.batch_messages()} * (sdk::send_window_of(context) + 1), 1000)) {}

    void start_unit() noexcept {
        messages_ = 0;
        opens_at_ = clock::time_point::max();
    }
    void add_message(bool is_request) noexcept {
        ++messages_;
        if (is_request && opens_at_ == clock::time_point::max()) opens_at_ = clock::now() + std::chrono::milliseconds(100);
    }
    // The server allows no larger unit.
    void close_unit() noexcept { messages_ = max_messages_; }
    [[nodiscard]] bool allows_batch() const noexcept { return messages_ < max_messages_ && clock::now() >= opens_at_; }

private:
    std::size_t max_messages_;
    std::size_t messages_ = 0;
    clock::time_point opens_at_ = clock::time_point::max();
};

}  // namespace mqb::sdk::broker
