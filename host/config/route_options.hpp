// route_options: the keys of a route beside its two endpoints.
#pragma once

#include "core/route.hpp"
#include "host/config/endpoint_shape.hpp"
#include "host/config/isolation.hpp"
#include "host/config/validation.hpp"

#include <optional>
#include <string>
#include <vector>

namespace mqb::config {

// One guarantee that a route asks for.
struct requirement {
    std::string what;  // at_least_once, ordered, effectively_once; at_most_once asks for nothing
    position at;
    std::string path;
};

struct route_options {
    bool enabled = true;
    std::string description;
    std::vector<requirement> require;
    std::optional<requirement> reject;  // `on_error: reject`, which needs an input that can
    std::optional<typed_config> handler;
    std::vector<nested_value> endpoints;  // at "/input", "/output" and "/dead_letters/endpoint"
    bool has_shutdown_timeout = false;
    bool has_send_window = false;
    bool has_ordered = false;
    std::optional<place> exclusive;  // of `exclusive: true`
    std::optional<place> isolate;    // of `isolate: true`
    std::optional<place> order_by;
    std::vector<typed_config> steps;  // from the last to the first, like the middlewares of an endpoint
    isolation limits;
    std::string json;  // the options that have an effect, with their defaults and without the endpoints
    std::optional<place> send_window_ceiling = {};
    bool has_max_in_flight_bytes = false;
    std::chrono::milliseconds max_letter_age{0};
    std::optional<place> letter_retention = {};  // of that option
};

[[nodiscard]] const schema& route_schema();
[[nodiscard]] bool is_route_key(std::string_view key);
// Fills `definition` and answers the rest. `written` is a map.
[[nodiscard]] route_options read_route_options(const node& written, const place& where, core::route_definition& definition,
                                               validation& checks, findings& to);

}  // namespace mqb::config
