// MirrorMaker 2's MirrorSourceConnector, with the group settings of its MirrorCheckpointConnector.
#include <algorithm>

#include "../kafka/client.hpp"
#include "../kafka/pattern.hpp"
#include "../translators.hpp"

namespace mqb::connect_import {
namespace {

// A mirror's patterns are ECMAScript, which lacks these parts of Java's syntax or reads them differently.
std::vector<std::string> take_patterns(properties& config, std::string_view key, std::string_view fallback = {}) {
    auto patterns = config.take_list(key, fallback);
    const auto text = join(patterns, "|");
    for (const std::string part : {"(?i", "(?s", "(?x", "(?<", "(?>", "\\p", "\\P", "\\Q", "\\A", "\\z", "\\Z", "&&", "*+", "++", "?+"})
        if (text.find(part) != std::string::npos) config.refuse(key, "'" + part + "' is not supported in a pattern");
    return patterns;
}

std::vector<std::string> take_exclusions(properties& config, const std::string& subject, std::string_view fallback = {}) {
    const auto old_key = subject + ".blacklist";
    const auto key = subject + ".exclude";
    config.accept({old_key});
    return take_patterns(config, config.has(key) ? key : old_key, fallback);
}

std::string escaped_pattern(std::string_view text) {
    constexpr std::string_view special = R"(\.^$|?*+()[]{})";
    std::string result;
    for (const char character : text) {
        if (special.find(character) != std::string_view::npos) result += '\\';
        result += character;
    }
    return result;
}

void take_default_class(properties& config, std::string_view key, const std::string& name) {
    config.take_only(key, "org.apache.kafka.connect.mirror." + name);
}

void add_topic_names(connector& flow, node& input, node& output) {
    auto& config = flow.config;
    const auto topics = take_patterns(config, "topics", ".*");
    if (topics.empty()) config.refuse("topics", "is empty, so nothing would be mirrored");
    input["topic"] = anchored_pattern(join(topics, "|"));
    auto exclusions = take_exclusions(config, "topics");
    constexpr std::string_view prefixing = "org.apache.kafka.connect.mirror.DefaultReplicationPolicy";
    const auto policy = config.take_choice("replication.policy.class", prefixing,
                                           {prefixing, "org.apache.kafka.connect.mirror.IdentityReplicationPolicy",
                                            "io.strimzi.kafka.connect.mirror.IdentityReplicationPolicy"});
    const auto separator = config.take("replication.policy.separator", ".");
    const auto prefix = config.take("source.cluster.alias", "source") + separator;
    const auto target_prefix = config.take("target.cluster.alias", "target") + separator;
    if (policy == prefixing && !prefix.empty()) output["mirror"]["prefix"] = literal(prefix);
    const bool names_prevent_loops = policy == prefixing && !separator.empty();
    if (names_prevent_loops) exclusions.push_back("(.*" + escaped_pattern(separator) + ")?" + escaped_pattern(target_prefix) + ".*");
    if (!exclusions.empty()) input["mirror"]["exclude"] = exclusions;
    if (names_prevent_loops || !flow.has_onward_mirror)
        output["mirror"]["origin_header"] = false;
    else
        flow.note("The target is mirrored too, so each copy gets the header mqbridge.origin, which prevents a loop.");
    take_default_class(config, "topic.filter.class", "DefaultTopicFilter");
}

void add_topic_settings(connector& flow, node& mirror) {
    auto& config = flow.config;
    if (const auto replicas = config.take_int("replication.factor", 2); replicas > 0) mirror["replication_factor"] = replicas;
    const auto exclusions = take_exclusions(config, "config.properties");
    // MirrorMaker creates a topic with its settings in either case.
    if (!config.take_bool("sync.topic.configs.enabled", true))
        flow.note("Despite sync.topic.configs.enabled=false, the route also copies later changes of topic settings.");
    if (!exclusions.empty()) mirror["exclude_settings"] = exclusions;
    take_default_class(config, "config.property.filter.class", "DefaultConfigPropertyFilter");
    config.take_only("use.defaults.from", "target");
}

void add_groups(properties& config, node& mirror) {
    const auto groups = take_patterns(config, "groups", ".*");
    const auto exclusions = take_exclusions(config, "groups", "console-consumer-.*, connect-.*, __.*");
    take_default_class(config, "group.filter.class", "DefaultGroupFilter");
    if (!config.take_bool("sync.group.offsets.enabled", false) || groups.empty()) return;
    mirror["groups"].append(anchored_pattern(join(groups, "|")));
    if (!exclusions.empty()) mirror["exclude_groups"].append(anchored_pattern(join(exclusions, "|")));
}

void add_mirror_position(connector& flow, node& mirror) {
    const auto alias = flow.config.take("source.cluster.alias", "source");
    mirror["mirrormaker_alias"] = literal(alias);
    mirror["mirrormaker_alias"].comment(
        "Continues after MirrorMaker's position. If it never ran, remove the mirrormaker_ options; keep `mirror: {}`.");
    std::string topic;
    for (const auto* key :
         {"worker.offset.storage.topic", "offset.storage.topic", "target.cluster.offset.storage.topic", "offsets.storage.topic"})
        topic = flow.config.take(key, topic);
    if (topic.empty()) topic = flow.variable("offset_topic", "the worker's offset.storage.topic");
    if (topic != "mm2-offsets." + alias + ".internal") mirror["mirrormaker_topic"] = literal(topic);
}

// Records go through the worker's producer, so the target's own properties apply only where the worker is unknown.
client_properties target_client(connector& flow) {
    std::vector<std::string> prefixes{"target.cluster.", "producer.", "target.cluster.producer.", "target.producer."};
    if (!flow.config.has("producer.override.bootstrap.servers")) prefixes.emplace_back("worker.");
    prefixes.emplace_back("worker.producer.");
    prefixes.emplace_back("producer.override.");
    return {flow, client_role::producer, prefixes};
}

bool shares_server(std::string_view first, std::string_view second) {
    const auto left = split(first);
    return std::ranges::find_first_of(left, split(second)) != left.end();
}

void check_target_servers(connector& flow, const std::string& source_url, const std::string& producer_url) {
    const auto declared = client_properties(flow, client_role::producer, {"target.cluster."}).servers();
    if (declared.empty() || shares_server(declared, producer_url)) return;
    if (shares_server(source_url, producer_url))
        flow.config.refuse("target.cluster.bootstrap.servers",
                           "the worker's producer writes to the source cluster instead; set producer.override.bootstrap.servers");
    else
        flow.note("Like Connect, the route writes to its producer's servers, which differ from target.cluster.bootstrap.servers.");
}

void ignore_mirror_tuning(properties& config) {
    for (const std::string prefix : {"", "source.cluster.", "target.cluster."})
        for (const auto* pattern :
             {"*.replication.factor", "*.storage.topic", "*.storage.partitions", "*.interval.seconds", "*.ms", "admin.*", "group.id",
              "listeners", "rest.*", "plugin.*", "metric*", "dedicated.mode.*", "tasks.max", "config.providers*"})
            config.ignore({prefix + pattern});
    config.ignore({"source.admin.*",
                   "target.admin.*",
                   "source.producer.*",
                   "target.consumer.*",
                   "source.cluster.producer.*",
                   "target.cluster.consumer.*",
                   "consumer.override.*",
                   "source.cluster.exactly.once.source.support",
                   "emit.*",
                   "refresh.*",
                   "offset-syncs.*",
                   "offset.lag.max",
                   "heartbeats.*",
                   "checkpoints.*",
                   "use.incremental.alter.configs",
                   "add.source.alias.to.metrics",
                   "replication.policy.internal.topic.separator.enabled",
                   "sync.topic.acls.enabled",
                   "topic.creation.default.partitions",
                   "transforms.*",
                   "predicates.*"});
}

}  // namespace

void translate_mirror_source(connector& flow) {
    auto& config = flow.config;
    route& target = flow.add_route();
    node& input = target.input["kafka"];
    node& output = target.output["kafka"];
    client_properties consumer(flow, client_role::consumer,
                               {"source.cluster.", "consumer.", "source.cluster.consumer.", "source.consumer."});
    auto producer = target_client(flow);
    input["url"] = consumer.servers();
    output["url"] = producer.servers();
    if (input["url"].empty()) config.refuse("source.cluster.bootstrap.servers", "is required");
    if (output["url"].empty()) output["url"] = flow.variable("target_url", "the worker's bootstrap.servers");
    check_target_servers(flow, input["url"].text(), output["url"].text());
    input["group"] = literal("mirror-" + flow.name);
    if (!config.take_bool("enabled", true)) target.options["enabled"] = false;

    add_topic_names(flow, input, output);
    add_mirror_position(flow, input["mirror"]);
    add_topic_settings(flow, output["mirror"]);
    add_groups(config, output["mirror"]);
    translate_security(consumer, input);
    translate_consumer(consumer, input, "read_committed");
    if (consumer.take("isolation.level").empty())
        flow.note("The route skips aborted transactions, which MirrorMaker copies. To copy them, import with " +
                  consumer.key("isolation.level") + "=read_uncommitted.");
    translate_security(producer, output);
    translate_producer(producer, output);

    for (const std::string converter : {"key.converter", "value.converter"}) {
        if (simple_name(config.take(converter, "")) != "ByteArrayConverter") config.refuse(converter, "a mirror needs ByteArrayConverter");
        config.ignore({converter + ".*"});
    }
    if (config.has("header.converter")) config.take_only("header.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    ignore_mirror_tuning(config);
    flow.note("The route copies no ACLs, and writes no heartbeat or checkpoint topics.");
}

}  // namespace mqb::connect_import
