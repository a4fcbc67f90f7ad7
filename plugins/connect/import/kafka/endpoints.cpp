// Completes a connector's routes with the Kafka endpoint and the error policy.
#include "endpoints.hpp"

#include <algorithm>

#include "client.hpp"
#include "pattern.hpp"

namespace mqb::connect_import {
namespace {

client_properties task_client(connector& subject, client_role role) {
    const std::string name = role == client_role::consumer ? "consumer." : "producer.";
    std::vector<std::string> prefixes{"worker." + name, name + "override."};
    // The worker's own login must not be sent to another cluster.
    const auto servers = subject.config.peek(client_properties(subject, role, prefixes).key("bootstrap.servers"));
    if (servers.empty() || servers == subject.config.peek("worker.bootstrap.servers")) prefixes.insert(prefixes.begin(), "worker.");
    return {subject, role, prefixes};
}

std::string task_servers(connector& subject, client_properties& client) {
    auto servers = client.servers();
    if (!servers.empty()) return servers;
    subject.variables.emplace("KAFKA_URL", "the worker's bootstrap.servers");
    return "${KAFKA_URL}";
}

node subscription(properties& config) {
    const auto topics = config.take_list("topics");
    const auto pattern = config.take("topics.regex", "");
    if (topics.empty() == pattern.empty()) config.refuse("topics", "a sink needs either topics or topics.regex");
    if (!pattern.empty()) return anchored_pattern(posix_pattern(config, "topics.regex", pattern));
    if (topics.size() == 1) return topics.front();
    return topics;
}

node sink_input(connector& sink, const route& target) {
    auto client = task_client(sink, client_role::consumer);
    node endpoint;
    endpoint["url"] = task_servers(sink, client);
    endpoint["topic"] = subscription(sink.config);
    endpoint["group"] = literal(client.take("group.id", "connect-" + sink.name));
    const auto text = target.input.yaml() + target.output.yaml() + target.options.yaml();
    if (text.find("mqb.src.") != std::string::npos) endpoint["source_metadata"] = true;
    translate_security(client, endpoint);
    translate_consumer(client, endpoint, "read_uncommitted");
    return endpoint;
}

constexpr std::string_view creation_defaults = "topic.creation.default.";

// The properties that an output cannot apply.
std::vector<std::string> untranslated_topic_properties(const connector& source) {
    auto keys = source.config.keys("topic.creation.");
    std::erase_if(keys, [](const std::string& key) { return key == "topic.creation.enable" || key.starts_with(creation_defaults); });
    return keys;
}

void add_topic_settings(properties& config, node& endpoint) {
    for (const std::string& key : config.keys(creation_defaults)) {
        const std::string name = key.substr(creation_defaults.size());
        if (name == "partitions") {
            if (config.take_int(key, 1) == -1) endpoint["partitions"] = -1;
        } else if (name == "replication.factor") {
            if (const std::int64_t replicas = config.take_int(key, -1); replicas > 0) endpoint["replication_factor"] = replicas;
        } else if (name != "include" && name != "exclude") {  // Connect ignores these two for the default group
            endpoint["topic_settings"][name] = literal(config.take(key, ""));
        }
    }
}

// An output must not create a topic that would lack a setting such as compaction.
void add_topic_creation(connector& source, node& endpoint) {
    auto& config = source.config;
    const auto partitions = config.take_int("topic.creation.default.partitions", -1);
    const auto untranslated = untranslated_topic_properties(source);
    if (untranslated.empty()) {
        endpoint["partitions"] = std::max<std::int64_t>(partitions, 1);
        add_topic_settings(config, endpoint);
    } else {
        endpoint["create"] = false;
        source.note("Create new topics yourself, because the route cannot apply " + join(untranslated, ", ") + ".");
    }
    config.ignore({"topic.creation.default.replication.factor"});
    config.accept({"topic.creation.*"});
}

node producer_output(connector& subject, const std::string& topic) {
    auto client = task_client(subject, client_role::producer);
    node endpoint;
    endpoint["url"] = task_servers(subject, client);
    endpoint["topic"] = topic;
    endpoint["partitioner"] = "murmur2";
    endpoint["message_id_header"] = "never";
    add_topic_creation(subject, endpoint);
    translate_security(client, endpoint);
    translate_producer(client, endpoint);
    return endpoint;
}

/// Puts the endpoint before the side's steps. The options that a translator has set take precedence.
void set_kafka_endpoint(node& side, node endpoint) {
    for (const auto& option : side["kafka"].children()) {
        if (!option.is_map()) {
            endpoint[option.key()] = option;
            continue;
        }
        node& map = endpoint[option.key()];
        for (const auto& entry : option.children()) map[entry.key()] = entry;
    }
    side.erase("kafka");
    node result = node::map({{"kafka", endpoint}});
    for (const auto& entry : side.children()) result[entry.key()] = entry;
    side = result;
}

// Connect passes a connector's client properties to its own client only, and only under `override`.
void ignore_unused_clients(connector& subject) {
    const std::string role = subject.is_sink ? "consumer." : "producer.";
    for (const auto& key : subject.config.keys()) {
        if (key.starts_with(role + "override.")) continue;
        if (key.starts_with("consumer.") || key.starts_with("producer.") || key.starts_with("admin.")) subject.config.ignore({key});
    }
}

bool may_write_past_refusal(const route& target) {
    const node* table = target.output.find("sqlx");
    return table != nullptr ? table->find("stop_at_refusal") == nullptr : target.output.find("file") == nullptr;
}

void stop_on_error(connector& subject, route& target) {
    target.options["on_error"] = "stop";
    if (subject.is_sink && may_write_past_refusal(target))
        subject.note("The route stops at a record that its output refuses, but later records of that batch may already be written.");
}

}  // namespace

void add_kafka_endpoints(connector& subject) {
    for (auto& target : subject.routes) {
        if (subject.is_sink)
            set_kafka_endpoint(target.input, sink_input(subject, target));
        else
            set_kafka_endpoint(target.output, producer_output(subject, target.topic));
    }
    if (subject.routes.empty())
        subject.config.accept({"topics", "topics.regex", "topic.creation.*", "worker.*", "consumer.*", "producer.*"});
    if (!subject.is_sink) subject.config.ignore({"topics"});
    ignore_unused_clients(subject);
}

void add_error_policy(connector& subject) {
    auto& config = subject.config;
    const bool is_tolerant = config.take_choice("errors.tolerance", "none", {"none", "all"}) == "all";
    const auto topic = is_tolerant && subject.is_sink ? config.take("errors.deadletterqueue.topic.name", "") : "";
    for (auto& target : subject.routes) {
        if (!is_tolerant && target.options.find("on_error") == nullptr) stop_on_error(subject, target);
        if (is_tolerant) target.options["dead_letters"]["stop_after"] = 0;
        if (!topic.empty()) target.options["dead_letters"]["endpoint"]["kafka"] = producer_output(subject, literal(topic));
    }
    if (!topic.empty()) {
        config.take("errors.deadletterqueue.context.headers.enable");
        subject.note("Dead letters have mqbridge's error headers instead of __connect.errors.*.");
    } else if (is_tolerant) {
        subject.note("Records that Connect would skip are kept as dead letters; see `mqbridge dlq list`.");
    }
    config.ignore({"errors.log.*", "errors.retry.*", "errors.deadletterqueue.*"});
}

node bare_record_step() {
    node step;
    step["metadata"]["remove"].append("*");
    step["metadata"]["set"] = node::map({{"key", ""}, {"kafka.key_form", "null"}});
    return step;
}

}  // namespace mqb::connect_import
