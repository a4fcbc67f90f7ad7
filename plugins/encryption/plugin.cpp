// The middleware encryption. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk.hpp>

using namespace mqb::encrypting;

MQB_PLUGIN("encryption", "0.1.0", "Apache-2.0", mqb::sdk::offer_middleware<"encryption", config, consumer, publisher>);
