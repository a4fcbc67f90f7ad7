// typed_handlers: functions for messages of one kind each, which get the payload as a value of C++.
#pragma once

#include "core/handlers/function_handlers.hpp"
#include "core/handlers/json_binding.hpp"
#include "core/handlers/kind_dispatch.hpp"

#include <memory>
#include <string>
#include <type_traits>
#include <utility>

namespace mqb::core {

namespace in_code {

// Nothing; what becomes a `handled`; or a value, whose JSON is published.
template <class R>
concept typed_result = std::is_void_v<R> || std::convertible_to<R, handled> || bindable<R>;

template <class R>
[[nodiscard]] handled said(R&& value) {
    if constexpr (std::convertible_to<R, handled>)
        return std::forward<R>(value);
    else
        return owned_message{to_json(value)};
}

// The function may leave the message out.
template <class Fn, class T>
decltype(auto) call_typed(const Fn& fn, const T& value, const message_view& m) {
    if constexpr (std::invocable<const Fn&, const T&, const message_view&>)
        return fn(value, m);
    else
        return fn(value);
}

template <class Fn, class T>
using typed_answer =
    awaited<decltype(call_typed(std::declval<const Fn&>(), std::declval<const T&>(), std::declval<const message_view&>()))>;

template <class Fn, class T>
concept handles_typed = (std::invocable<const Fn&, const T&, const message_view&> ||
                         std::invocable<const Fn&, const T&>)&&typed_result<typename typed_answer<Fn, T>::type>;

// Set: why the payload is no T.
template <class T>
[[nodiscard]] std::optional<handled> deserialized(const message_view& m, T& to) {
    try {
        to = from_json<T>(m.payload());
        return {};
    } catch (const json_mistake& e) { return handled::rejected(std::string{"Deserialization failed: "} + e.what()); }
}

template <class T, class Fn>
[[nodiscard]] handled handle_typed(const Fn& fn, const message_view& m) {
    T value{};
    if (auto wrong = deserialized(m, value)) return std::move(*wrong);
    if constexpr (std::is_void_v<typename typed_answer<Fn, T>::type>) {
        call_typed(fn, value, m);
        return {};
    } else {
        return said(call_typed(fn, value, m));
    }
}

template <class T, class Fn>
[[nodiscard]] boost::asio::awaitable<handled> handle_typed_later(const Fn& fn, const message_view& m) {
    T value{};
    if (auto wrong = deserialized(m, value)) co_return std::move(*wrong);
    auto running = call_typed(fn, value, m);
    if constexpr (std::is_void_v<typename typed_answer<Fn, T>::type>) {
        co_await std::move(running);
        co_return handled{};
    } else {
        co_return said(co_await std::move(running));
    }
}

}  // namespace in_code

// Filled by one thread, before its handlers are made. What throws fails its message for now; threads and lifetimes are as of
// `command_handler`. A kind twice: throws std::invalid_argument.
class typed_handlers {
public:
    // fn(const T&) or fn(const T&, const message_view&), with id and metadata; returns nothing, `handled`, or a value, whose JSON is published without a
    // kind; or an awaitable of these. A payload that is no T is refused, with the place.
    template <bindable T, in_code::handles_typed<T> Fn>
    typed_handlers& on(std::string kind, Fn fn) {
        if constexpr (in_code::typed_answer<Fn, T>::suspends)
            return add(std::move(kind),
                       in_code::each_message([fn = std::move(fn)](const message_view& m) { return in_code::handle_typed_later<T>(fn, m); },
                                             &in_code::as_it_is));
        else
            return add(std::move(kind),
                       in_code::each_message([fn = std::move(fn)](const message_view& m) { return in_code::handle_typed<T>(fn, m); },
                                             &in_code::as_it_is));
    }
    // Consecutive messages of the kind in a batch, as they are; as of `batch_handler`.
    template <in_code::handles_batch Fn>
    typed_handlers& on_run(std::string kind, Fn fn) {
        return add(std::move(kind), in_code::each_batch(std::move(fn)));
    }
    // What has no kind or another one; without this it is refused.
    template <in_code::handles<const message_view&> Fn>
    typed_handlers& otherwise(Fn fn) {
        kinds_.otherwise = in_code::each_message(std::move(fn), &in_code::as_it_is);
        return *this;
    }

    // With what was added until now.
    [[nodiscard]] std::shared_ptr<handler_factory> handler(handler_options options = {}) const {
        return make_handler(dispatch_by_kind(kinds_), options);
    }
    // The functions are called on these threads; none of them is a coroutine (throws std::invalid_argument).
    [[nodiscard]] std::shared_ptr<handler_factory> blocking_handler(boost::asio::any_io_executor threads,
                                                                    handler_options options = {}) const;

private:
    typed_handlers& add(std::string kind, handler_function made);

    kind_functions kinds_;
};

}  // namespace mqb::core
