// The endpoint zeromq, also under the other scheme of its URIs. Its options stand in config.hpp.
#include "consumer.hpp"
#include "publisher.hpp"

#include <mqb/sdk/plugin.hpp>

namespace zeromq = mqb::zeromq;

MQB_PLUGIN("zeromq", "0.3.0", "Apache-2.0", mqb::sdk::offer_endpoint<"zeromq", zeromq::config, zeromq::consumer, zeromq::publisher>,
           mqb::sdk::offer_endpoint<"zmq", zeromq::config, zeromq::consumer, zeromq::publisher>);
