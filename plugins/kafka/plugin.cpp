// The endpoint kafka. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>

using namespace mqb::kafka;

MQB_PLUGIN("kafka", "0.3.0", "Apache-2.0", mqb::sdk::offer_endpoint<"kafka", config, consumer, publisher>);
