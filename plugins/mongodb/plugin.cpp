// The endpoint mongodb. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>

using namespace mqb::mongodb;

MQB_PLUGIN("mongodb", "0.1.0", "Apache-2.0", mqb::sdk::offer_endpoint<"mongodb", config, consumer, publisher>);
