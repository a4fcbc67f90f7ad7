// The middleware cache. Its options are in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>

MQB_PLUGIN("cache", "0.3.0", "Apache-2.0",
           mqb::sdk::offer_middleware<"cache", mqb::cache::config, mqb::cache::consumer, mqb::cache::publisher>);
