// Expands the file of a dedicated MirrorMaker 2 into one connector for each flow.
#include <algorithm>

#include "definition.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

constexpr std::size_t max_clusters = 16;

bool is_client_key(std::string_view key) {
    return key == "bootstrap.servers" || key.starts_with("security.") || key.starts_with("sasl.") || key.starts_with("ssl.");
}

// These override a flow's aliases, also where a cluster is named `source` or `target`.
bool is_alias_key(std::string_view key) { return is_any(key, {"source.cluster.alias", "target.cluster.alias"}); }

void copy_shared_keys(const definition& settings, const std::vector<std::string>& clusters, definition& flow) {
    for (const auto& entry : settings.entries) {
        const std::string& key = entry.first;
        const bool is_of_cluster = std::ranges::any_of(clusters, [&](const std::string& alias) { return key.starts_with(alias + "."); });
        if ((is_of_cluster && !is_alias_key(key)) || key.find("->") != std::string::npos) continue;
        if (is_any(key, {"clusters", "name"})) continue;
        if (is_client_key(key)) {
            flow.set_from("source.cluster." + key, entry);
            flow.set_from("target.cluster." + key, entry);
        } else {
            flow.set_from(key, entry);
        }
    }
}

void copy_prefixed_keys(const definition& settings, const std::string& from, const std::string& to, definition& flow) {
    for (const auto& entry : settings.entries)
        if (entry.first.starts_with(from) && !is_alias_key(entry.first)) flow.set_from(to + entry.first.substr(from.size()), entry);
}

void check_enabled_flows(const definition& settings, const std::vector<std::string>& clusters) {
    for (const auto& [key, entry] : settings.entries) {
        if (!key.ends_with(".enabled") || base::lower_case(trim(entry.value)) != "true") continue;
        const auto arrow = key.find("->");
        if (arrow == std::string::npos) continue;
        const auto rest = key.substr(arrow + 2);
        const bool has_source = std::ranges::find(clusters, key.substr(0, arrow)) != clusters.end();
        const bool has_target = std::ranges::any_of(clusters, [&](const std::string& alias) { return rest.starts_with(alias + "."); });
        if (!has_source || !has_target) throw bad_file(entry.place + ": " + key + ": names an alias that is not in clusters");
    }
}

std::string flow_prefix(const std::string& source, const std::string& target) { return source + "->" + target + "."; }

}  // namespace

definition mirror_flow(const std::string& file, const std::string& source, const std::string& target) {
    definition flow(file);
    flow.is_dedicated = true;
    flow.clusters = {source, target};
    flow.set("name", source + "-to-" + target);
    flow.set("connector.class", mirror_source_class);
    flow.set("source.cluster.alias", source);
    flow.set("target.cluster.alias", target);
    flow.set("key.converter", byte_array_converter);
    flow.set("value.converter", byte_array_converter);
    flow.set("offset.storage.topic", "mm2-offsets." + source + ".internal");
    return flow;
}

void merge_checkpoints(const definition& checkpoints, definition& flow) {
    const names patterns = {"groups*", "group.filter.class", "sync.group.*", "refresh.groups.*", "emit.checkpoints.*", "checkpoints.*"};
    for (const auto& entry : checkpoints.entries)
        for (const auto pattern : patterns)
            if (matches(entry.first, pattern)) flow.set_from(entry.first, entry);
}

definitions mirror_flows(const definition& settings) {
    const auto clusters = split(settings.value("clusters"));
    if (clusters.size() > max_clusters) throw bad_file(settings.file + ": clusters: has more than 16 entries; split the file");
    check_enabled_flows(settings, clusters);
    definitions flows;
    for (const auto& source : clusters) {
        for (const auto& target : clusters) {
            const auto prefix = flow_prefix(source, target);
            if (source == target || base::lower_case(settings.value(prefix + "enabled")) != "true") continue;
            auto& flow = flows.emplace_back(mirror_flow(settings.file, source, target));
            flow.notes = settings.notes;
            copy_shared_keys(settings, clusters, flow);
            copy_prefixed_keys(settings, source + ".", "source.cluster.", flow);
            copy_prefixed_keys(settings, target + ".", "target.cluster.", flow);
            copy_prefixed_keys(settings, prefix, "", flow);
        }
    }
    if (flows.empty()) throw bad_file(settings.file + ": enables no flow; set SOURCE->TARGET.enabled=true for two of its clusters");
    return flows;
}

}  // namespace mqb::connect_import
