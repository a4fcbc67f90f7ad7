// function_handlers: functions of the application as handlers, for `handler_entry` and for CustomHandlerFactory.
//
// A function that returns at once is called inside the route and holds it up; a coroutine runs on the executor of the route's environment, those
// of one worker never two at the same moment; `blocking` calls it on threads of the application. The workers of a route share the function:
// with `concurrency` above 1, or several routes, it is called by several threads at once. A message is valid until its answer is there.
// What it throws fails the message for now.
#pragma once

#include "core/handlers/function_results.hpp"

#include <boost/asio/any_io_executor.hpp>

#include <memory>
#include <utility>

namespace mqb::core {

// A function that blocks, and where it may.
template <class Fn>
struct blocking_function {
    boost::asio::any_io_executor threads;
    Fn call;
};

// The threads run as long as routes do that use it. The function may be running still when its route has ended: what it says then counts
// for nothing, and what it was called with is valid.
template <class Fn>
[[nodiscard]] blocking_function<Fn> blocking(boost::asio::any_io_executor threads, Fn fn) {
    return {std::move(threads), std::move(fn)};
}

namespace in_code {

// shape: what is made of each result.
template <class Fn, class Shape>
[[nodiscard]] handler_function each_message(Fn fn, Shape shape) {
    handler_function out;
    if constexpr (suspends<Fn, const message_view&>)
        out.suspends = [fn = std::move(fn), shape](std::span<const message_view> m) {
            return one_later(call_suspending<Fn, const message_view&>(fn, m.front()), shape);
        };
    else
        out.at_once = [fn = std::move(fn), shape](std::span<const message_view> m) { return one(shape(call(fn, m.front()))); };
    return out;
}

template <class Fn>
[[nodiscard]] handler_function each_batch(Fn fn) {
    handler_function out{.at_once = {}, .suspends = {}, .takes_batches = true};
    if constexpr (suspends<Fn, std::span<const message_view>>)
        out.suspends = std::move(fn);
    else
        out.at_once = std::move(fn);
    return out;
}

[[nodiscard]] inline handled as_it_is(handled h) { return h; }
[[nodiscard]] inline handled without_messages(handled h) { return h.published().empty() ? std::move(h) : handled{}; }

[[nodiscard]] inline std::shared_ptr<handler_factory> on_threads(boost::asio::any_io_executor threads, handler_function made,
                                                                 handler_options options) {
    made.elsewhere = std::move(threads);
    return make_handler(std::move(made), options);
}

}  // namespace in_code

// fn(const message_view&) says what becomes of a message: `handled`, or nothing, which is done without publishing; or an awaitable of these.
template <in_code::handles<const message_view&> Fn>
[[nodiscard]] std::shared_ptr<handler_factory> command_handler(Fn fn, handler_options options = {}) {
    return make_handler(in_code::each_message(std::move(fn), &in_code::as_it_is), options);
}
template <in_code::handles<const message_view&> Fn>
requires(!in_code::suspends<Fn, const message_view&>)
    [[nodiscard]] std::shared_ptr<handler_factory> command_handler(blocking_function<Fn> fn, handler_options options = {}) {
    return in_code::on_threads(std::move(fn.threads), in_code::each_message(std::move(fn.call), &in_code::as_it_is), options);
}

// The same, but nothing is published, whatever it returns: only failures count.
template <in_code::handles<const message_view&> Fn>
[[nodiscard]] std::shared_ptr<handler_factory> event_handler(Fn fn, handler_options options = {}) {
    return make_handler(in_code::each_message(std::move(fn), &in_code::without_messages), options);
}
template <in_code::handles<const message_view&> Fn>
requires(!in_code::suspends<Fn, const message_view&>)
    [[nodiscard]] std::shared_ptr<handler_factory> event_handler(blocking_function<Fn> fn, handler_options options = {}) {
    return in_code::on_threads(std::move(fn.threads), in_code::each_message(std::move(fn.call), &in_code::without_messages), options);
}

// fn(std::span<const message_view>) gets a whole batch and returns a handled_list (or an awaitable of one) with one result for each message, in their
// order. Another number of results fails the whole batch for good; what it throws fails all of it for now.
template <in_code::handles_batch Fn>
[[nodiscard]] std::shared_ptr<handler_factory> batch_handler(Fn fn, handler_options options = {}) {
    return make_handler(in_code::each_batch(std::move(fn)), options);
}
template <in_code::handles_batch Fn>
requires(!in_code::suspends<Fn, std::span<const message_view>>)
    [[nodiscard]] std::shared_ptr<handler_factory> batch_handler(blocking_function<Fn> fn, handler_options options = {}) {
    return in_code::on_threads(std::move(fn.threads), in_code::each_batch(std::move(fn.call)), options);
}

}  // namespace mqb::core
