// The endpoint nats. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>

using namespace mqb::nats;

MQB_PLUGIN("nats", "0.3.0", "Apache-2.0", mqb::sdk::offer_endpoint<"nats", config, consumer, publisher>);
