// What `describe` prints: for each side an example and the options with their defaults.
#pragma once

#include "host/config/schema.hpp"

namespace mqb::host {

enum class component_place : std::uint8_t { endpoint, standard_stream, route_step, endpoint_step };

struct component_page {
    std::string type;
    component_place place = component_place::endpoint;
    std::string_view schema_text;
    const config::schema* options = nullptr;  // has a surface
    std::uint32_t sides = 3;
    bool shows_all = false;
};

[[nodiscard]] std::string component_page_text(const component_page& page);

// The layout of a route file, and the keys of a route.
[[nodiscard]] std::string route_page_text(bool shows_all);

}  // namespace mqb::host
