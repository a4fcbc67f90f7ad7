// Renders the templates of mocked endpoints for the messages that have reached them.
#pragma once

#include "host/tools/try/step_recorder.hpp"

namespace mqb::host {

// Notes each destination, and warns of templates without a value. It opens the plugin of an endpoint with a template, for its schema.
void add_template_notes(const core::route_definition& route, const config::known_types& types, const plugin_options& plugins,
                        const scrubber& secrets, try_report& report);

}  // namespace mqb::host
