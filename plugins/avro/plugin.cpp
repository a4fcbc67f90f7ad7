// The entry point of the Avro format.
#include "writer.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/version.hpp>

namespace avro = mqb::avro_format;

MQB_PLUGIN("avro", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::offer_format<"avro", mqb::sdk::no_config, avro::format, mqb::sdk::none, avro::writer>);
