// Renders the templated options of mocked outputs, as their plugins would.
#pragma once

#include "core/templates/text_template.hpp"
#include "host/config/plan.hpp"
#include "host/runtime/type_lookup.hpp"

#include <map>

namespace mqb::host {

struct option_template {
    std::string option;  // as it is written; a nested one has dots
    core::templates::text_template text;
    bool is_destination = false;  // every plugin refuses a message for which it has no value
    bool needs_value = false;     // the plugin may refuse such a message; false if it evaluates the tokens itself
};

// By the path of the output.
using output_templates = std::map<std::string, std::vector<option_template>>;

// Opens the plugin of each output for its schema. Without the plugin, no option is known to be a destination.
[[nodiscard]] output_templates find_output_templates(const core::route_definition& route, const config::known_types& types,
                                                     const plugin_options& plugins);

// The failure starts with the option's name.
[[nodiscard]] core::result<std::string> render_option(const option_template& subject, const core::message& message);

struct rendered_option {
    const option_template* source = nullptr;
    std::optional<std::string> text;
    std::string error;  // why it has no text
};

[[nodiscard]] std::vector<rendered_option> render_options(const output_templates& templates, const std::string& path,
                                                          const core::message& message);

}  // namespace mqb::host
