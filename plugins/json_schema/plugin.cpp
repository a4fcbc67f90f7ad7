// The json_schema middleware. Its options are in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include "payload/replayable.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

MQB_PLUGIN("json_schema", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::with_traits<
               mqb::sdk::offer_middleware<"json_schema", mqb::json_schema::config, mqb::json_schema::consumer, mqb::json_schema::publisher>,
               R"({"keeps_payload":true,"in_comparison":"apply"})">,
           mqb::sdk::offer_table<"mqb.support.json_schema", mqb::payload::keeps_stamps>, mqb::sdk::offer_reloadable);
