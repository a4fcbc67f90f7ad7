// Reads the bodies of Connect's REST API and Strimzi's resources.
#include "document.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::connect_import {
namespace {

/// An empty map if the key is missing.
const node& member(const node& parent, std::string_view key) {
    static const node missing;
    const node* child = parent.find(key);
    return child != nullptr ? *child : missing;
}

void copy_config(const node& config, const std::string& prefix, definition& target) {
    if (!config.is_map()) throw bad_file(target.file + ": config: must be a map of properties");
    for (const auto& entry : config.children()) {
        if (entry.is_map() || entry.is_list())
            throw bad_file(target.file + ": " + entry.key() + ": must be a string; separate the items of a list with commas");
        target.set(prefix + entry.key(), entry.text());
    }
}

void copy_field(const node& parent, std::string_view field, const std::string& key, definition& target) {
    if (const node* value = parent.find(field)) target.set(key, value->text());
}

bool is_paused(const node& spec) {
    return member(spec, "pause").text() == "true" || is_any(member(spec, "state").text(), {"paused", "stopped"});
}

// Secrets and certificates are in other resources. The placeholders become variables.
void copy_cluster(const node& cluster, const std::string& prefix, definition& target) {
    const auto set = [&](const char* key, const std::string& value) { target.set(prefix + key, value); };
    const node& login = member(cluster, "authentication");
    const std::string& type = member(login, "type").text();
    const bool has_sasl = type == "custom" ? member(login, "sasl").text() == "true" : !is_any(type, {"", "tls"});
    const std::string transport = cluster.find("tls") != nullptr ? "SSL" : "PLAINTEXT";
    copy_field(cluster, "bootstrapServers", prefix + "bootstrap.servers", target);
    set("security.protocol", has_sasl ? "SASL_" + transport : transport);
    if (!member(member(cluster, "tls"), "trustedCertificates").empty()) set("ssl.truststore.location", "secret");
    if (type == "tls") {
        set("ssl.keystore.location", "secret");
    } else if (type == "custom") {
        copy_config(member(login, "config"), prefix, target);
    } else if (type == "oauth") {
        set("sasl.mechanism", "OAUTHBEARER");
        copy_field(login, "tokenEndpointUri", prefix + "sasl.oauthbearer.token.endpoint.url", target);
        std::string options = "clientSecret=secret";
        for (const auto* field : {"clientId", "scope", "audience"})
            if (const node* value = login.find(field)) options += std::string(" ") + field + "=\"" + value->text() + '"';
        set("sasl.jaas.config", options);
    } else if (has_sasl) {
        set("sasl.mechanism", type);
        set("sasl.jaas.config", "password=secret username=\"" + member(login, "username").text() + '"');
    }
    copy_config(member(cluster, "config"), prefix, target);
    copy_field(cluster, "offsetStorageTopic", prefix + "offset.storage.topic", target);
}

definition strimzi_worker(const std::string& file, const node& spec) {
    definition worker(file);
    worker.is_worker = true;
    worker.set("key.converter", json_converter);
    worker.set("value.converter", json_converter);
    worker.set("offset.storage.topic", "connect-cluster-offsets");
    copy_cluster(spec, "", worker);
    return worker;
}

definition strimzi_connector(const std::string& file, const node& resource) {
    const node& spec = member(resource, "spec");
    definition result(file);
    copy_config(member(spec, "config"), "", result);
    copy_field(member(resource, "metadata"), "name", "name", result);
    copy_field(spec, "class", "connector.class", result);
    copy_field(spec, "tasksMax", "tasks.max", result);
    result.is_paused = is_paused(spec);
    return result;
}

const node& cluster_named(const std::string& file, const node& spec, const node& mirror, const char* field) {
    const std::string& alias = member(mirror, field).text();
    for (const auto& cluster : member(spec, "clusters").children())
        if (member(cluster, "alias").text() == alias) return cluster;
    throw bad_file(file + ": " + field + ": '" + alias + "' is not in spec.clusters");
}

definition strimzi_mirror(const std::string& file, const node& spec, const node& mirror) {
    if (mirror.find("sourceConnector") == nullptr) throw bad_file(file + ": a mirror without a sourceConnector copies nothing; remove it");
    const node& source = mirror.find("source") != nullptr ? member(mirror, "source") : cluster_named(file, spec, mirror, "sourceCluster");
    const node& target = spec.find("target") != nullptr ? member(spec, "target") : cluster_named(file, spec, mirror, "targetCluster");
    auto flow = mirror_flow(file, member(source, "alias").text(), member(target, "alias").text());
    flow.set("offset.storage.topic", "mirrormaker2-cluster-offsets");
    copy_cluster(source, "source.cluster.", flow);
    copy_cluster(target, "target.cluster.", flow);
    copy_config(member(member(mirror, "sourceConnector"), "config"), "", flow);
    flow.entries.erase("sync.group.offsets.enabled");  // Only the checkpoint connector reads it.
    definition checkpoints(file);
    copy_config(member(member(mirror, "checkpointConnector"), "config"), "", checkpoints);
    merge_checkpoints(checkpoints, flow);
    for (const std::string subject : {"topics", "groups"}) {
        copy_field(mirror, subject + "Pattern", subject, flow);
        copy_field(mirror, subject + "BlacklistPattern", subject + ".exclude", flow);
        copy_field(mirror, subject + "ExcludePattern", subject + ".exclude", flow);
    }
    flow.is_paused = is_paused(member(mirror, "sourceConnector"));
    return flow;
}

void add_definition(definition entry, definitions& result) {
    if (result.size() == max_connectors) throw bad_file(entry.file + ": has more than 1,000 connectors; split it");
    result.push_back(std::move(entry));
}

// Other kinds, such as the topics and secrets of the same manifest, are skipped.
void read_resource(const std::string& file, const node& resource, definitions& result) {
    const std::string& kind = member(resource, "kind").text();
    const node& spec = member(resource, "spec");
    const bool is_strimzi = member(resource, "apiVersion").text().starts_with("kafka.strimzi.io/");
    const bool is_known =
        kind.ends_with("List") || is_any(kind, {"KafkaConnect", "KafkaConnector", "KafkaMirrorMaker2", "Kafka", "KafkaTopic", "KafkaUser",
                                                "KafkaNodePool", "KafkaBridge", "KafkaRebalance"});
    if ((is_strimzi && !is_known) || kind == "Connector")
        throw bad_file(file + ": kind: '" + kind + "' is not supported; supported: KafkaConnect, KafkaConnector, KafkaMirrorMaker2");
    if (kind.ends_with("List")) read_document(file, member(resource, "items"), result);
    if (kind == "KafkaConnect") add_definition(strimzi_worker(file, spec), result);
    if (kind == "KafkaConnector") add_definition(strimzi_connector(file, resource), result);
    if (kind != "KafkaMirrorMaker2") return;
    for (const auto& mirror : member(spec, "mirrors").children()) add_definition(strimzi_mirror(file, spec, mirror), result);
}

definition rest_connector(const std::string& file, const node& body) {
    definition result(file);
    const node* config = body.find("config");
    copy_config(config != nullptr ? *config : body, "", result);
    copy_field(body, "name", "name", result);
    result.is_paused = is_any(base::lower_case(member(body, "initial_state").text()), {"paused", "stopped"});
    return result;
}

// The response to GET /connectors?expand=info&expand=status.
bool is_listing(const node& document) {
    return std::ranges::all_of(document.children(), [](const node& entry) { return entry.find("info") != nullptr; });
}

}  // namespace

void read_document(const std::string& file, const node& document, definitions& result) {
    if (document.is_list()) {
        for (const auto& item : document.children()) read_document(file, item, result);
    } else if (document.find("kind") != nullptr) {
        read_resource(file, document, result);
    } else if (is_listing(document)) {
        for (const auto& entry : document.children()) {
            add_definition(rest_connector(file, member(entry, "info")), result);
            const node& status = member(member(entry, "status"), "connector");
            result.back().is_paused = is_any(member(status, "state").text(), {"PAUSED", "STOPPED"});
        }
    } else {
        add_definition(rest_connector(file, document), result);
    }
}

}  // namespace mqb::connect_import
