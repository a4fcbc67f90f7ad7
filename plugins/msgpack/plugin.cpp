// The msgpack middleware. Its options are in config.hpp.
#include "config.hpp"

#include "payload/replayable.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/version.hpp>

MQB_PLUGIN("msgpack", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::offer_middleware<"msgpack", mqb::message_pack::config, mqb::conversion::consumer, mqb::conversion::publisher>,
           mqb::sdk::offer_table<"mqb.support.msgpack", mqb::payload::keeps_stamps>, mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
