// config: what a route file may say about a kafka endpoint.
#pragma once

#include <mqb/sdk/broker/settings.hpp>

namespace mqb::kafka {

namespace broker = sdk::broker;

// Settings of librdkafka, each a name and a value; later ones win.
using properties = std::vector<std::vector<std::string>>;

struct config : broker::settings {
    std::string url;
    sdk::json_value topic;
    std::optional<std::string> group_id, partition_key, reply_topic;
    properties consumer_options, producer_options;
    int partitions;
    bool create_topic, shared;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url).alias("brokers").required().not_empty().uri_authority().doc("`host:port[,host:port]`."),
                   option("topic", &config::topic)
                       .schema(R"("type":["string","array"],"items":{"type":"string"})")
                       .doc("Unset: the name of the route. An input also takes a list, names with commas, or `^regex`."),
                   option("group_id", &config::group_id)
                       .not_empty()
                       .consumer_only()
                       .doc("A consumer group, which begins with the earliest record. Unset: only what comes from now on, and no position "
                            "is kept."),
                   option("partition_key", &config::partition_key)
                       .publisher_only()
                       .doc("The metadata whose value is the key of a record. Else `key`, else the id."),
                   option("create_topic", &config::create_topic)
                       .by_default(true)
                       .publisher_only()
                       .doc("Creates a topic that is missing at the start."),
                   option("partitions", &config::partitions).by_default(6).at_least(1).publisher_only().doc("Of a topic that is created."),
                   option("reply_topic", &config::reply_topic)
                       .publisher_only()
                       .doc("Where answers are expected; several may share it. Unset: `TOPIC.replies`."),
                   option("consumer_options", &config::consumer_options)
                       .doc("`[name, value]` of librdkafka, over ours. On an output: for reading answers."),
                   option("producer_options", &config::producer_options).doc("The same for writing. On an input: for replies."),
                   option("shared", &config::shared)
                       .by_default(true)
                       .doc("Accepted for files of others: each endpoint has a client of its own.")) +
               settings::options();
    }

    // Both throw bad_config.
    void check(std::uint32_t side) const;
    std::vector<std::string> topics(std::string_view route) const;
};

bool is_topic_name(std::string_view name) noexcept;

}  // namespace mqb::kafka
