// The middleware window. Its options are in config.hpp.
#include "consumer.hpp"

#include <mqb/sdk/plugin.hpp>

MQB_PLUGIN("window", "0.1.0", "Apache-2.0", mqb::sdk::offer_middleware<"window", mqb::windowing::config, mqb::windowing::consumer>);
