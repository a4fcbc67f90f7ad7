// The copybook middleware. Its options are in config.hpp.
#include "config.hpp"

#include "payload/replayable.hpp"

#include <mqb/sdk.hpp>

MQB_PLUGIN("copybook", "0.3.0", "Apache-2.0",
           mqb::sdk::offer_middleware<"copybook", mqb::copybook::config, mqb::conversion::consumer, mqb::conversion::publisher>,
           mqb::sdk::offer_table<"mqb.support.copybook", mqb::payload::keeps_stamps>);
