// The entry point of the Avro format.
#include "writer.hpp"

#include <mqb/sdk/plugin.hpp>

namespace avro = mqb::avro_format;

MQB_PLUGIN("avro", "0.3.0", "Apache-2.0", mqb::sdk::offer_format<"avro", mqb::sdk::no_config, avro::format, mqb::sdk::none, avro::writer>);
