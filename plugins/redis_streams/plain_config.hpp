// The options of redis_list and redis_pubsub, whose messages are only payloads. `stream` holds the list or the channel.
#pragma once

#include "config.hpp"

namespace mqb::redis_streams {

struct list_config : config {
    list_config() : config{} { form = structure::list; }

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(url_option(),
                            option("list", &config::stream)
                                .required()
                                .not_empty()
                                .destination()
                                .address("name")
                                .doc("The key of the list. On an output, it can be a template."),
                            option("push", &config::push)
                                .by_default("right")
                                .value("right", list_end::right)
                                .value("left", list_end::left)
                                .doc("The end of the list at which elements are added: `right` for `RPUSH`, `left` for `LPUSH`. An input "
                                     "reads from the other end."),
                            option("redelivery_timeout", &config::redelivery_timeout_ms)
                                .duration()
                                .by_default(60'000)
                                .at_least(1000)
                                .at_most(INT32_MAX)
                                .consumer_only()
                                .doc("How long a reader may be silent before its unacknowledged elements return to the list."),
                            broker::pending_first_option(&config::pending_first), replication_option(),
                            broker::max_destinations_option(&config::max_destinations)) +
               server_options() + source_options();
    }
};

struct channel_config : config {
    bool patterns = false;

    channel_config() : config{} { form = structure::channel; }

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(url_option(),
                            option("channel", &config::stream)
                                .required()
                                .not_empty()
                                .or_list()
                                .destination()
                                .address("name")
                                .doc("The Pub/Sub channel. On an input, it can be a list. On an output, it can be a template."),
                            option("patterns", &channel_config::patterns)
                                .by_default(false)
                                .consumer_only()
                                .doc("Treats `*`, `?` and `[…]` in `channel` as wildcards."),
                            broker::max_destinations_option(&config::max_destinations)) +
               server_options() + source_options();
    }
};

}  // namespace mqb::redis_streams
