// Finds the component and the schema of an option from its path in a route file.
#pragma once

#include "host/config/known_types.hpp"
#include "host/config/schema.hpp"

#include <string>
#include <string_view>

namespace mqb::host {

enum class option_holder { setting, route, endpoint, step, store };

struct option_place {
    option_holder holder = option_holder::setting;
    std::string type;            // of an endpoint or a step
    std::string component_path;  // a prefix of the option's path; empty outside a component
    std::string key;
    const config::schema* component = nullptr;  // schemas live as long as the process
    const config::schema* option = nullptr;     // null if it is not known
};

[[nodiscard]] option_place locate_option(std::string_view path, const config::known_types& types);

}  // namespace mqb::host
