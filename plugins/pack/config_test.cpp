#include "config.hpp"

#include <mqb/sdk/option_docs.hpp>
#include <mqb/sdk/option_parse.hpp>

#include <doctest/doctest.h>

using namespace mqb::packing;
namespace sdk = mqb::sdk;

TEST_CASE("without a word 1000 messages of 4 MiB are packed as mqb, and as many as there are come apart") {
    const auto pack = sdk::parse_config<pack_config>("{}", MQB_SIDE_PUBLISHER);
    CHECK(pack.format == form::mqb);
    CHECK(pack.max_messages == 1000);
    CHECK(pack.max_bytes == 4194304);
    CHECK_FALSE(pack.drop_message_id);
    const auto unpack = sdk::parse_config<unpack_config>("{}", MQB_SIDE_CONSUMER);
    CHECK(unpack.format == form::mqb);
    CHECK_FALSE(unpack.max_messages);
    CHECK(unpack.policy == on_error::fail);
}
