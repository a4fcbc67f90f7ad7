// config: what a route file may say about a kafka endpoint.
#pragma once

#include "login/settings.hpp"
#include "mirror/settings.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/plain_headers.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/position_options.hpp>

namespace mqb::kafka {

namespace broker = sdk::broker;

// Settings of librdkafka, each a name and a value; later ones win.
using properties = std::vector<std::vector<std::string>>;

enum class header_style { standard, spring };
enum class missing_key_policy { message_id, no_key, fail };

inline constexpr std::string_view creation_warnings = R"([{"with":{"create":"false"},"text":"has no effect with create: false"},)"
                                                      R"({"with":{"mirror":"*"},"text":"has no effect with mirror"}])";
inline constexpr std::string_view partitioner_warnings = R"([{"with":{"partition":"*"},"text":"has no effect, because partition is set"},)"
                                                         R"({"with":{"mirror":"*"},"text":"has no effect with mirror"}])";
inline constexpr std::string_view key_warnings =
    R"([{"limit":true,"matches":"*payload:_id}*","input":"mongodb","input_without":["extended_json","format"],)"
    R"("text":"an ObjectId in the key is written as {\"$oid\": …}; for its 24 hex digits, set extended_json: plain on the input"}])";

struct config : broker::settings, broker::header_settings {
    std::string url, partitioner;
    sdk::name_field topic, partition;
    std::optional<sdk::name_field> key, key_metadata;
    std::optional<std::string> group, reply_topic, start, transactional_id, token_file, exactly_once_scope;
    std::optional<std::string> accept_loss_until;
    sdk::new_reader_policy on_new_reader = sdk::new_reader_policy::stop;
    std::optional<kafka::mirror::settings> mirror;
    std::optional<oauth2_settings> oauth2;
    std::optional<msk_iam_settings> msk_iam;
    std::map<std::string, std::string> sasl_extensions;
    std::optional<int> transaction_interval_ms, transaction_timeout_ms;
    properties consumer_options, producer_options;
    std::optional<std::string> sasl_mechanism, compression;
    missing_key_policy on_missing_key = missing_key_policy::no_key;
    header_style reply_headers;
    int partitions;
    std::optional<int> replication_factor, commit_interval_ms;
    std::map<std::string, std::string> topic_settings;
    std::uint32_t max_destinations, max_uncommitted;
    std::optional<std::uint32_t> uncommitted_ceiling;
    bool create;
    bool resume = true;  // the surface turns it into `group`
    bool detect_replacement = false;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("url", &config::url)
                       .alias("brokers")
                       .comma_list()
                       .required()
                       .not_empty()
                       .uri_authority()
                       .address("server")
                       // Keeps the producer's batches full while earlier ones wait for linger.ms and for the broker.
                       .templated_send_window("32")
                       .doc("The bootstrap servers, as `host:port[,host:port]`."),
                   option("topic", &config::topic)
                       .or_list()
                       .destination()
                       // librdkafka sends one request per partition, so many topics need more records in flight to fill them.
                       .templated_send_window("128")
                       .address("names")
                       .doc("The topic, which only the output of a mirror can omit. On an input, it can be a list, or a regular expression "
                            "that begins with `^`. On an output, it can be a template."),
                   option("group", &config::group)
                       .alias("group_id")
                       .warns(R"([{"unset":true,"loss":true,"sides":["consumer"]}])")
                       .not_empty()
                       .consumer_only()
                       .doc("The consumer group in which the input commits its offsets. Inputs of one group share the partitions."),
                   option("resume", &config::resume)
                       .by_default(true)
                       .consumer_only()
                       .doc("Whether the input saves its position in a consumer group. With `false`, each run begins at `start`."),
                   option("start", &config::start)
                       .consumer_only()
                       .doc("Where the input starts in a partition that has no committed offset: `earliest` (the default), `latest`, an "
                            "offset or an RFC 3339 time."),
                   option("max_uncommitted", &config::max_uncommitted)
                       .by_default(10000)
                       .at_least(1)
                       .consumer_only()
                       .doc("The maximum number of delivered records whose offsets are not committed yet. At this limit, the input pauses "
                            "until a commit completes. A crash repeats these records."),
                   option("commit_interval", &config::commit_interval_ms)
                       .duration()
                       .at_least(1)
                       .consumer_only()
                       .warns(R"([{"without":["group"],"text":"has no effect without a group"}])")
                       .doc("The time between offset commits. The default is 20 ms. The input commits earlier when the uncommitted records "
                            "reach half of `max_uncommitted`."),
                   option("uncommitted_ceiling", &config::uncommitted_ceiling)
                       .at_least(1)
                       .consumer_only()
                       .warns(R"([{"without":["group"],"text":"has no effect without a group"},)"
                              R"({"limit":true,"crash":true,"with":{"group":"*"},"text":"the delivered records that wait for a commit )"
                              R"(grow from max_uncommitted to at most {} with the round trip"}])")
                       .doc("The limit up to which the input raises `max_uncommitted` when commits to a distant broker are slow. A higher "
                            "value gives more throughput, and more duplicates after a crash."),
                   option("detect_replacement", &config::detect_replacement)
                       .by_default(false)
                       .consumer_only()
                       .doc("Detects a topic that was deleted and created again, by keeping each topic's id in the state directory. The "
                            "records of the new topic get the metadata `mqb.src.kafka_topic_id`. It is on by default if the output names "
                            "files or objects by source position."),
                   option("transactional_id", &config::transactional_id)
                       .not_empty()
                       .consumer_only()
                       .doc("The transactional id of an exactly-once route between Kafka topics. It must differ between hosts. The default "
                            "is `mqbridge-GROUP-` and a random part that is kept in the state directory."),
                   option("transaction_interval", &config::transaction_interval_ms)
                       .duration()
                       .at_least(1)
                       .consumer_only()
                       .doc("How long an exactly-once route between Kafka topics adds records to one transaction while more are waiting. "
                            "The default is 200 ms."),
                   option("transaction_timeout", &config::transaction_timeout_ms)
                       .duration()
                       .at_least(1000)
                       .consumer_only()
                       .doc("The time after which Kafka aborts an unfinished transaction of an exactly-once route. The default is 30 "
                            "seconds."),
                   sdk::accept_loss_until_option(&config::accept_loss_until), sdk::on_new_reader_option(&config::on_new_reader),
                   option("exactly_once_scope", &config::exactly_once_scope)
                       .not_empty()
                       .publisher_only()
                       .warns(R"([{"stamps":true,"needs":true,"sides":["publisher"],)"
                              R"("text":"acks=all, and no mirror or request_reply"}])")
                       .doc("The name under which the output of an exactly-once route records what it has written. The default is the "
                            "route's name. You must set it if the input is in another Kafka cluster."),
                   option("key", &config::key)
                       .or_field_name()
                       .publisher_only()
                       .warns(key_warnings)
                       .doc("The record key: the name of a field of the payload, or a template. Without it, a record keeps the key that "
                            "its message arrived with."),
                   option("key_metadata", &config::key_metadata)
                       .publisher_only()
                       .warns(key_warnings)
                       .doc("The name of a metadata entry whose value becomes the record key. Use it instead of `key`."),
                   option("on_missing_key", &config::on_missing_key)
                       .by_default("no_key")
                       .value("message_id", missing_key_policy::message_id)
                       .value("no_key", missing_key_policy::no_key)
                       .value("fail", missing_key_policy::fail)
                       .publisher_only()
                       .doc("What the output does with a message that has no key. `no_key` writes a null key, and `fail` rejects the "
                            "message. `message_id` uses the 16 bytes of the message id as the key, but rejects a message that lacks a "
                            "value for the key's template."),
                   option("compression", &config::compression)
                       .value("none")
                       .value("gzip")
                       .value("snappy")
                       .value("lz4")
                       .value("zstd")
                       .publisher_only()
                       .doc("The compression of record batches. The default is `lz4`, or none if the broker refuses that."),
                   option("partition", &config::partition)
                       .not_empty()
                       .publisher_only()
                       .warns(R"([{"matches":"*mqb.src.kafka_partition*","without":["partitions","create"],"text":"a created topic )"
                              R"(gets 6 partitions and default settings, and records of further partitions are dead-lettered; )"
                              R"(the option mirror copies the source's partitions and settings"}])")
                       .doc("The partition to write to, as a number or a template. By default the partitioner chooses it from the key."),
                   option("partitioner", &config::partitioner)
                       .by_default("murmur2")
                       .value("crc32")
                       .value("murmur2")
                       .value("fnv1a")
                       .publisher_only()
                       .warns(partitioner_warnings)
                       .doc("The hash function that maps a key to a partition. With `murmur2`, a key goes to the same partition as with a "
                            "Java producer."),
                   option("create", &config::create)
                       .by_default(true)
                       .publisher_only()
                       .doc("Creates the topic if it does not exist. If `topic` is a template, no topic is created for the replies of an "
                            "association."),
                   option("partitions", &config::partitions)
                       .by_default(6)
                       .at_least(-1)
                       .publisher_only()
                       .warns(creation_warnings)
                       .doc("The number of partitions of a topic that the output creates. With -1, the broker's `num.partitions` applies."),
                   option("replication_factor", &config::replication_factor)
                       .at_least(1)
                       .publisher_only()
                       .warns(creation_warnings)
                       .doc("The number of replicas of a topic that the output creates. The default is the broker's."),
                   option("topic_settings", &config::topic_settings)
                       .publisher_only()
                       .warns(creation_warnings)
                       .doc("The settings of a topic that the output creates, such as `retention.ms` and `cleanup.policy`. Without "
                            "`retention.ms`, it takes the retention of the topics that the route reads, if that is longer than the "
                            "broker's default. An existing topic is not changed."),
                   broker::max_destinations_option(&config::max_destinations),
                   option("mirror", &config::mirror)
                       .doc("Copies whole topics to another cluster, with their partitions and settings. Set it on both the input and the "
                            "output. `{}` turns it on with its defaults."),
                   option("reply_topic", &config::reply_topic)
                       .publisher_only()
                       .doc("With `request_reply`, the topic from which the output reads the responses. Several outputs may share it. The "
                            "default is `TOPIC.replies`."),
                   option("reply_headers", &config::reply_headers)
                       .by_default("standard")
                       .value("standard", header_style::standard)
                       .value("spring", header_style::spring)
                       .doc("The header names that carry the reply address and the correlation id. `standard` uses `reply_to` and "
                            "`correlation_id`. `spring` uses Spring Kafka's `kafka_replyTopic`, `kafka_correlationId` and "
                            "`kafka_replyPartition`."),
                   option("consumer_options", &config::consumer_options)
                       .warns(R"([{"stamps":true,"needs":true,"sides":["consumer"],)"
                              R"("text":"a group, and no isolation.level=read_uncommitted"},)"
                              R"({"stamps":true,"refuses":true,"matches":"*read_uncommitted*",)"
                              R"("text":"would deliver the records of aborted transactions; remove )"
                              R"(isolation.level=read_uncommitted"}])")
                       .doc("librdkafka properties for the consumer, as a map or as `[name, value]` pairs. They override the plugin's own "
                            "settings. An output uses them only to read responses."),
                   option("producer_options", &config::producer_options)
                       .doc("librdkafka properties for the producer, as a map or as `[name, value]` pairs. They override the plugin's own "
                            "settings. An input uses them only to send replies."),
                   option("sasl_mechanism", &config::sasl_mechanism)
                       .doc("The SASL mechanism for the login with `username` and `password`: `plain` (the default), `scram-sha-256` or "
                            "`scram-sha-512`."),
                   option("oauth2", &config::oauth2)
                       .doc("Logs in with tokens from an OAuth 2.0 or OIDC server, by the client credentials grant."),
                   option("token_file", &config::token_file)
                       .not_empty()
                       .doc("Logs in with the OAUTHBEARER token in this file, which is read every second."),
                   option("msk_iam", &config::msk_iam)
                       .doc("Logs in to Amazon MSK with IAM. `{}` uses the credentials of the environment, a profile or a role."),
                   option("sasl_extensions", &config::sasl_extensions)
                       .doc("SASL extensions to send with an OAuth token, such as Confluent Cloud's `logicalCluster` and "
                            "`identityPoolId`.")) +
               header_options() + settings::options();
    }

    bool has_token_source() const noexcept { return oauth2 || token_file || msk_iam; }
    // A template for the key or, if it has no tokens, the name of a metadata entry.
    const std::optional<sdk::name_field>& key_selector() const noexcept { return key ? key : key_metadata; }
    std::string_view key_option() const noexcept { return key_metadata ? "key_metadata" : "key"; }

    // All throw bad_config.
    void check(std::uint32_t side) const;
    // None if the topic is a template, or is left to the mirror.
    std::vector<std::string> topics() const;
    std::chrono::milliseconds transaction_interval() const { return std::chrono::milliseconds(transaction_interval_ms.value_or(200)); }
    std::chrono::milliseconds transaction_timeout() const { return std::chrono::milliseconds(transaction_timeout_ms.value_or(30000)); }
    broker::start_position start_position() const { return broker::start_position::parse(start.value_or("earliest")); }
};

// The last value that the list gives to a property.
std::optional<std::string_view> value_of(const properties& all, std::string_view name) noexcept;
bool is_topic_name(std::string_view name) noexcept;

}  // namespace mqb::kafka
