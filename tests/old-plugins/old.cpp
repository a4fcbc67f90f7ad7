// A middleware, a store and a table of needs, written against the SDK of ABI version 1. Do not adapt this file to later headers.
#include <mqb/needs.h>
#include <mqb/sdk.hpp>

#include "store/store.hpp"

namespace {

namespace sdk = mqb::sdk;

struct config {
    bool unused = false;
    static constexpr auto options() { return sdk::options(sdk::option("unused", &config::unused).by_default(false).doc("Has no effect.")); }
};

struct passing_consumer : sdk::consumer_middleware {
    passing_consumer(const sdk::context& made, const config&) : consumer_middleware(made) {}
};

struct passing_publisher : sdk::publisher_middleware {
    passing_publisher(const sdk::context& made, const config&) : publisher_middleware(made) {}
};

const char* missing() { return "the library of an old vendor"; }
constexpr mqb_needs needs{sizeof(mqb_needs), 0, missing};

}  // namespace

MQB_PLUGIN("old", "0.1.0", "Apache-2.0", sdk::offer_middleware<"passing", config, passing_consumer, passing_publisher>,
           sdk::offer_store<"old", mqb::memory::store_config, mqb::memory::store>, sdk::offer_table<MQB_NEEDS_ID, needs>);
