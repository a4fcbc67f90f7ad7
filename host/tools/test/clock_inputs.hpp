// Inputs that depend only on the clock, which a test can therefore run instead of mocking them.
#pragma once

#include "host/config/plan.hpp"
#include "host/runtime/type_lookup.hpp"

namespace mqb::host {

// Opens the plugins of the routes' mocked inputs, and returns the types that are clock-driven.
[[nodiscard]] config::known_types find_clock_inputs(const std::vector<config::planned_route>& routes, const config::known_types& mocked,
                                                    const plugin_options& plugins);

// Keeps a test from reading or moving the input's real position.
void remove_checkpoint_store(core::endpoint_definition& input);

}  // namespace mqb::host
