// The input, the output and the step `command`. Their options are in config.hpp.
#include "input.hpp"
#include "output.hpp"
#include "output_step.hpp"
#include "step.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

MQB_PLUGIN("command", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::offer_endpoint<"command", mqb::command::endpoint_config, mqb::command::input, mqb::command::output>,
           mqb::sdk::with_traits<
               mqb::sdk::offer_middleware<"command", mqb::command::step_config, mqb::command::step, mqb::command::output_step>,
               R"({"splits":true,"fails_temporarily":true,"writes_metadata":true,"single_instance":{"if":{"single_instance":true}}})">,
           mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
