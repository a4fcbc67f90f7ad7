// The option of an input that keeps order on request, but cannot tell a competing consumer from one that has crashed.
#pragma once

#include <mqb/sdk/broker/settings.hpp>

namespace mqb::sdk::broker {

// If the option is false, the input promises redelivers_late() without orders_on_request().
template <class Config>
constexpr auto pending_first_option(bool Config::*member) {
    return option("pending_first", member)
        .by_default(true)
        .consumer_only()
        .doc(
            "In a route that asks for order, delivers the unacknowledged messages of other connections before newer ones. "
            "Set it to `false` for replicas that share the source; the route is then not ordered after a crash.");
}

// Ends a log message about a wait or a redelivery that the option causes.
inline constexpr std::string_view pending_first_advice = "; if replicas share this source, set pending_first: false on the input";

}  // namespace mqb::sdk::broker
