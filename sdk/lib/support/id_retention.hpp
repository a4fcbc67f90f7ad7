// The option `id_retention` of an input that stamps messages with the ids of its broker.
#pragma once

#include "stateful/duration.hpp"

#include <mqb/sdk/option.hpp>

#include <chrono>
#include <string>

namespace mqb::support {

inline constexpr const char* default_id_retention = "7d";

template <class Config>
constexpr auto id_retention_option(std::string Config::*member) {
    return sdk::option("id_retention", member)
        .by_default(default_id_retention)
        .consumer_only()
        .warns(R"([{"limit":true,"stamps":true,"text":"ids are kept for {}; a message that is redelivered later is written again"}])")
        .doc(
            "With `require: [exactly_once]`, how long the output keeps the id of a message, such as `12h`. It must exceed the longest "
            "outage of the route.");
}

// Throws bad_config.
inline std::chrono::milliseconds parse_id_retention(std::string_view text) {
    constexpr std::int64_t min_ms = 1000;
    return std::chrono::milliseconds(stateful::parse_duration("id_retention", text, min_ms));
}

}  // namespace mqb::support
