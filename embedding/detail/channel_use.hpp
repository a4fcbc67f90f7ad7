// Which in-process `memory` channels a route, a publisher or a consumer uses. Private.
#pragma once

#include "core/route.hpp"

#include <set>
#include <string>

namespace mqb::embedding {

// The channels, by their names.
struct channel_use {
    std::set<std::string> read;
    std::string awaited;  // the output itself, if its sends wait for the reader; else empty. A branch does not get every message.
};

[[nodiscard]] channel_use channels_of(const core::route_definition& definition);

// Whether the JSON that the application has written for an endpoint has the option `ack`.
[[nodiscard]] bool sets_ack(const std::string& written);

}  // namespace mqb::embedding
