// The middleware compression. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include "payload/replayable.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

using namespace mqb::compressing;

constexpr mqb::sdk::fixed_text step_traits = R"({"sides_differ":"decompresses on an input and compresses on an output"})";

MQB_PLUGIN("compression", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::with_traits<mqb::sdk::offer_middleware<"compression", config, consumer, publisher>, step_traits>,
           mqb::sdk::offer_table<"mqb.support.compression", mqb::payload::keeps_stamps>, mqb::sdk::offer_reloadable);
