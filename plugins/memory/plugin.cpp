// memory: a bounded channel between routes of one process, by name; stream_buffer: the same in partitions, by correlation ids. What the
// plugin offers; the parts are in config, channel, consumer, publisher, store and stream.
#include "config.hpp"
#include "consumer.hpp"
#include "publisher.hpp"
#include "store/store.hpp"
#include "stream/endpoints.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

using namespace mqb::memory;

constexpr mqb::sdk::fixed_text channel_traits =
    R"({"channel_option":"topic","channel_scheme":"memory","broadcasts":{"if":{"subscribe_mode":true}}})";

MQB_PLUGIN(
    "memory", MQB_SDK_VERSION, "Apache-2.0",
    mqb::sdk::with_traits<mqb::sdk::offer_endpoint<"memory", config, consumer, publisher>, channel_traits>,
    mqb::sdk::with_traits<mqb::sdk::offer_endpoint<"stream_buffer", stream_config, stream_consumer, stream_publisher>, channel_traits>,
    mqb::sdk::with_traits<mqb::sdk::offer_store<"memory", store_config, store>, R"({"in_memory":true})">, mqb::sdk::offer_surface);
