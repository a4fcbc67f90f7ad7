// The endpoint kafka. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

using namespace mqb::kafka;

// An output reads the options of its route's input for a mirror, and for the retention of a new topic. Every endpoint has a url.
using kafka_offer = mqb::sdk::with_traits<mqb::sdk::offer_endpoint<"kafka", config, consumer, publisher>, R"({"pair_option":"url"})">;

MQB_PLUGIN("kafka", MQB_SDK_VERSION, "Apache-2.0", kafka_offer, mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
