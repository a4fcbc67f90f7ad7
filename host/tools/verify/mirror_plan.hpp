// Finds the mirrors among planned routes, and defines the instances that examine them.
#pragma once

#include "host/server/plans/loaded_routes.hpp"

#include <stdexcept>

namespace mqb::host {

// Why `verify` cannot tell whether a mirror is equal, with the fix.
struct verify_error : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// One route, or a pair with a broker between them.
struct mirror_routes {
    const config::planned_route* capture;
    const config::planned_route* load;

    [[nodiscard]] bool is_pair() const noexcept { return capture != load; }
    [[nodiscard]] const std::string& capture_name() const noexcept { return capture->definition.name; }
    [[nodiscard]] const std::string& load_name() const noexcept { return load->definition.name; }
};

// Whether the route's own input is a capture that can be verified.
[[nodiscard]] bool is_capture_route(const config::planned_route& route);
// Without names, all mirrors. Throws verify_error if there is none, or if a named route belongs to none.
[[nodiscard]] std::vector<mirror_routes> select_mirrors(const loaded_routes& loaded, const std::vector<std::string>& names);

// Its endpoints still need the option `comparison`. Throws verify_error for a step that prevents a comparison.
[[nodiscard]] core::route_definition comparing_route(const mirror_routes& mirror, const config::known_types& types);
// Connects the mirror's two ends, and reads nothing. It has only the steps that may change a row or its table.
[[nodiscard]] core::route_definition catalog_route(const mirror_routes& mirror, const config::known_types& types);

}  // namespace mqb::host
