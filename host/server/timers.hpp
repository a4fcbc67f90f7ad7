// Calls a function when an Asio timer expires.
#pragma once

#include <boost/asio/steady_timer.hpp>

#include <utility>

namespace mqb::host {

// This cancels the timer's earlier wait. `function` is not called if the timer is set again or destroyed before it expires.
template <class Function>
void call_after(boost::asio::steady_timer& timer, boost::asio::steady_timer::duration delay, Function function) {
    timer.expires_after(delay);
    timer.async_wait([function = std::move(function)](const boost::system::error_code& cancelled) {
        if (!cancelled) function();
    });
}

}  // namespace mqb::host
