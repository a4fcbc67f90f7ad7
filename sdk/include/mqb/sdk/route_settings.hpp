// Reads the settings of an instance's route.
#pragma once

#include <mqb/route.h>
#include <mqb/sdk/context.hpp>

namespace mqb::sdk {

// The route's `send_window`, or the option's default if the host does not tell it. Call it while the instance is created.
inline std::uint32_t send_window_of(const context& creation) noexcept {
    constexpr std::uint32_t default_window = 8;
    const auto* const settings = creation.table_of<mqb_route_settings>("", MQB_ROUTE_SETTINGS_ID);
    return settings != nullptr ? settings->send_window(creation.raw().host) : default_window;
}

}  // namespace mqb::sdk
