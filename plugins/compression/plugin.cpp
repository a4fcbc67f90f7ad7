// The middleware compression. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include "payload/replayable.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/version.hpp>

using namespace mqb::compressing;

MQB_PLUGIN("compression", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_middleware<"compression", config, consumer, publisher>,
           mqb::sdk::offer_table<"mqb.support.compression", mqb::payload::keeps_stamps>);
