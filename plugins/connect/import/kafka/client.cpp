// The consumer and producer properties other than security.
#include "client.hpp"

#include <mqb/base/url.hpp>

namespace mqb::connect_import {
namespace {

void ignore_client_tuning(client_properties& client) {
    client.ignore({"*.ms", "client.*", "*.buffer.bytes", "metric*", "enable.metrics.push", "confluent.monitoring.*"});
    client.ignore({"retries", "acks", "batch.size", "buffer.memory", "enable.idempotence", "max.in.flight.*", "compression.*",
                   "max.request.size", "partitioner.adaptive.*"});
    client.ignore({"fetch.*", "max.partition.fetch.bytes", "max.poll.records", "check.crcs", "enable.auto.commit",
                   "allow.auto.create.topics", "group.protocol", "group.instance.id", "partition.assignment.strategy"});
    for (const auto& interceptor : split(client.take("interceptor.classes"))) {
        if (interceptor.starts_with("io.confluent.monitoring.")) continue;
        client.refuse("interceptor.classes", interceptor + " is Java code that can change records");
    }
}

}  // namespace

client_properties::client_properties(connector& subject, client_role role, std::vector<std::string> prefixes)
    : subject_(subject), role_(role), prefixes_(std::move(prefixes)) {}

std::string client_properties::key(std::string_view name) const {
    std::string result = prefixes_.back() + std::string(name);
    for (auto candidate : prefixes_) {
        candidate += name;
        if (subject_.config.has(candidate)) result = candidate;
    }
    return result;
}

std::string client_properties::take(std::string_view name, std::string_view fallback) {
    std::string value(fallback);
    for (const auto& prefix : prefixes_) value = subject_.config.take(std::string(prefix).append(name), value);
    return value;
}

std::string client_properties::take_choice(std::string_view name, std::string_view fallback, names supported) {
    take(name);
    return subject_.config.take_choice(key(name), fallback, supported);
}

std::string client_properties::servers() {
    auto addresses = split(take("bootstrap.servers"));
    for (auto& address : addresses) {
        if (address.find('@') != std::string::npos) {
            refuse("bootstrap.servers", "must not contain credentials");
            return "MISSING";
        }
        address = std::string(base::split_url(address).after_scheme);
    }
    return literal(join(addresses, ","));
}

void client_properties::ignore(names patterns) {
    for (const auto& prefix : prefixes_)
        for (const auto pattern : patterns) subject_.config.ignore({std::string(prefix).append(pattern)});
}

void client_properties::refuse(std::string_view name, std::string_view reason) { subject_.config.refuse(key(name), reason); }

std::string client_properties::variable(std::string_view name, std::string_view suffix, std::string_view part) {
    auto spelling = key(name);
    const auto entry = subject_.config.entries().find(spelling);
    const bool is_inherited = entry != subject_.config.entries().end() && entry->second.spelling.ends_with(name);
    if (is_inherited) spelling = entry->second.spelling;
    const auto prefix = replace_all(spelling.substr(0, spelling.size() - name.size()), "override.", "");
    const auto variable = variable_name((is_inherited ? "kafka" : subject_.name) + "_" + prefix + std::string(suffix));
    subject_.variables.emplace(variable, std::string(part) + " " + spelling);
    return "${" + variable + "}";
}

node& client_properties::native_options(node& endpoint) const {
    return endpoint[role_ == client_role::consumer ? "consumer_options" : "producer_options"];
}

void translate_consumer(client_properties& client, node& endpoint, std::string_view default_isolation) {
    if (client.take_choice("auto.offset.reset", "earliest", {"earliest", "latest"}) == "latest") endpoint["start"] = "latest";
    const auto isolation = client.take_choice("isolation.level", default_isolation, {"read_committed", "read_uncommitted"});
    if (isolation == "read_uncommitted") client.native_options(endpoint)["isolation.level"] = isolation;
    ignore_client_tuning(client);
}

void translate_producer(client_properties& client, node& endpoint) {
    constexpr std::string_view default_partitioner = "org.apache.kafka.clients.producer.internals.DefaultPartitioner";
    client.take_choice("partitioner.class", default_partitioner, {default_partitioner});
    client.take_choice("partitioner.ignore.keys", "false", {"false"});
    const auto compression = client.take_choice("compression.type", "lz4", {"none", "gzip", "snappy", "lz4", "zstd"});
    if (compression != "lz4") client.native_options(endpoint)["compression.type"] = compression;
    const auto max_bytes = client.take("max.request.size");
    // librdkafka accepts at most a billion bytes.
    const bool is_too_large = max_bytes.size() > 9 && !max_bytes.starts_with('$');
    if (!max_bytes.empty()) client.native_options(endpoint)["message.max.bytes"] = is_too_large ? "1000000000" : max_bytes;
    ignore_client_tuning(client);
}

}  // namespace mqb::connect_import
