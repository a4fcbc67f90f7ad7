// The input timer. Its options are in config.hpp.
#include "consumer.hpp"

#include <mqb/sdk.hpp>

MQB_PLUGIN("timer", "0.3.0", "Apache-2.0", mqb::sdk::offer_endpoint<"timer", mqb::timer::config, mqb::timer::consumer, mqb::sdk::none>);
