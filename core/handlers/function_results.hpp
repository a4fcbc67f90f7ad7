// function_results: what a function of the application may return, as one type. For the handlers in code alone.
#pragma once

#include "core/handlers/handler_function.hpp"

#include <boost/asio/awaitable.hpp>

#include <concepts>
#include <type_traits>
#include <utility>

namespace mqb::core::in_code {

template <class T>
struct awaited {
    using type = T;
    static constexpr bool suspends = false;
};
template <class T, class Executor>
struct awaited<boost::asio::awaitable<T, Executor>> {
    using type = T;
    static constexpr bool suspends = true;
};

template <class Fn, class... Args>
using returned = typename awaited<std::invoke_result_t<const Fn&, Args...>>::type;
template <class Fn, class... Args>
inline constexpr bool suspends = awaited<std::invoke_result_t<const Fn&, Args...>>::suspends;

// Of one message: nothing (it is done), or what becomes a `handled`. Called by several threads, so as a constant.
template <class Fn, class... Args>
concept handles = std::invocable<const Fn&, Args...> &&
    (std::is_void_v<returned<Fn, Args...>> || std::convertible_to<returned<Fn, Args...>, handled>);
// Of a batch.
template <class Fn>
concept handles_batch =
    std::invocable<const Fn&, std::span<const message_view>> && std::same_as<returned<Fn, std::span<const message_view>>, handled_list>;

template <class Fn, class... Args>
[[nodiscard]] handled call(const Fn& fn, Args&&... args) {
    if constexpr (std::is_void_v<returned<Fn, Args...>>) {
        fn(std::forward<Args>(args)...);
        return {};
    } else {
        return fn(std::forward<Args>(args)...);
    }
}

// The function and what it is called with outlive the coroutine.
template <class Fn, class... Args>
[[nodiscard]] boost::asio::awaitable<handled> call_suspending(const Fn& fn, Args... args) {
    auto running = fn(std::forward<Args>(args)...);
    if constexpr (std::is_void_v<returned<Fn, Args...>>) {
        co_await std::move(running);
        co_return handled{};
    } else {
        co_return handled{co_await std::move(running)};
    }
}

[[nodiscard]] inline handled_list one(handled h) {
    handled_list out;
    out.push_back(std::move(h));
    return out;
}

template <class Shape>
[[nodiscard]] boost::asio::awaitable<handled_list> one_later(boost::asio::awaitable<handled> running, const Shape& shape) {
    co_return one(shape(co_await std::move(running)));
}

}  // namespace mqb::core::in_code
