// The middleware container_logs. Its options are in config.hpp.
#include "consumer.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

MQB_PLUGIN("container_logs", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::with_traits<mqb::sdk::offer_middleware<"container_logs", mqb::container_logs::config, mqb::container_logs::consumer>,
                                 R"({"holds_messages":true,"writes_metadata":true})">,
           mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
