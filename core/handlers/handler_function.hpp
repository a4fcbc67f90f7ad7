// handler_function: what is behind every handler in code, whichever form it was written in.
#pragma once

#include "core/handlers/handled.hpp"
#include "core/handlers/handler_factory.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <span>
#include <vector>

namespace mqb::core {

struct handler_options {
    bool concurrent = false;  // promised: several batches may be handled at a time
    bool idempotent = false;  // promised: the same message again has no further effect, and gives the same answers
    // How many messages (batches, where the function takes these) a coroutine or a blocking function has at a time; at least 1.
    std::uint32_t max_concurrent = 16;
};

using handled_list = std::vector<handled>;

// Called with one message, or with a whole batch; gives one answer for each, in their order. The messages are valid until it has answered.
// One of the two functions is set; the workers of a route share it. What it throws fails what it was called with for now.
struct handler_function {
    std::function<handled_list(std::span<const message_view>)> at_once;
    std::function<boost::asio::awaitable<handled_list>(std::span<const message_view>)> suspends;
    bool takes_batches = false;
    boost::asio::any_io_executor elsewhere = {};  // of at_once: where it is called; none: inside the route
};

// Each worker of a route gets a handler of its own with this function. Routes share the factory and may outlive it. Any thread.
[[nodiscard]] std::shared_ptr<handler_factory> make_handler(handler_function function, handler_options options = {});

// What an exception means for the message that it came with: failed for now, with its text.
[[nodiscard]] handled failed_with(const std::exception_ptr& thrown);
// As they are where there are so many; else all of so many messages are refused.
[[nodiscard]] handled_list with_count(handled_list answers, std::size_t messages);

}  // namespace mqb::core
