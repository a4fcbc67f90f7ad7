// The endpoint and the store mongodb. Their options stand in config.hpp and store.hpp.
#include "consumer.hpp"
#include "publisher.hpp"
#include "store.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/version.hpp>

using namespace mqb::mongodb;

MQB_PLUGIN("mongodb", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_endpoint<"mongodb", config, consumer, publisher>,
           mqb::sdk::offer_store<"mongodb", store_config, store>, mqb::sdk::offer_surface);
