// The clickhouse endpoint, also under mq-bridge's alias and the scheme for TLS.
#include "input/consumer.hpp"
#include "output/publisher.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/version.hpp>

template <mqb::sdk::fixed_text Name>
using clickhouse_endpoint = mqb::sdk::offer_endpoint<Name, mqb::clickhouse::config, mqb::clickhouse::consumer, mqb::clickhouse::publisher>;

MQB_PLUGIN("clickhouse", MQB_SDK_VERSION, "Apache-2.0", clickhouse_endpoint<"clickhouse">, clickhouse_endpoint<"clickhouses">,
           clickhouse_endpoint<"click_house">, mqb::sdk::offer_surface);
