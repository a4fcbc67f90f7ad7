#include "transforms.hpp"

#include <algorithm>

#include "../classes/defined.hpp"
#include "converters.hpp"

namespace mqb::connect_import {
namespace {

namespace access = connect::access;

// EventRouter defines table.field.event.type and never reads it.
void settle_setting(properties& config, const std::string& prefix, const std::string& name) {
    const auto type = simple_name(config.peek(prefix + "type"));
    if (name == "table.field.event.type" || name.ends_with(".cache.size"))
        config.entries().at(prefix + name).state = property::use::ignored;
    else
        settle_property(config, prefix + name, {type.substr(0, type.find('$'))}, prefix);
}

imported_transform take_step(properties& config, const std::string& prefix) {
    imported_transform result;
    result.entry["type"] = simple_name(config.peek(prefix + "type"));
    connect::setting_map values;
    for (const auto& key : config.keys(prefix)) {
        const auto name = key.substr(prefix.size());
        if (is_any(name, {"predicate", "negate", "plugin.version"})) continue;
        values[name] = config.take(key, "");
        if (name != "type") result.entry[name] = literal(values[name]);
    }
    connect::settings settings(std::move(values));
    try {
        result.step = prefix.starts_with("predicates.") ? connect::make_predicate(settings) : connect::make_transform(settings);
        for (const auto& name : settings.unread()) {
            settle_setting(config, prefix, name);
            result.entry.erase(name);
        }
    } catch (const connect::setting_error& error) {
        config.refuse(prefix + error.key, error.what());
        // The properties of an unknown class can hold secrets.
        if (error.key == "type") result.entry = node::map({{"type", literal(config.peek(prefix + "type"))}});
    }
    return result;
}

void take_predicate(properties& config, const std::string& prefix, imported_transform& transform) {
    const auto alias = config.take(prefix + "predicate", "");
    const bool is_negated = config.take_bool(prefix + "negate", false);
    if (alias.empty()) return;
    if (std::ranges::count(config.take_list("predicates"), alias) == 0) {
        config.refuse(prefix + "predicate", "names " + alias + ", which `predicates` does not list");
        return;
    }
    const auto predicate = take_step(config, "predicates." + alias + ".");
    transform.entry[is_negated ? "unless" : "when"] = predicate.entry;
    transform.step.uses |= predicate.step.uses;
    transform.is_plain_router = false;
}

// Refuses a transform that needs something that the route's records lack.
void check_inputs(connector& subject, const std::string& prefix, unsigned uses) {
    auto& config = subject.config;
    if (!subject.is_sink) {
        if ((uses & (access::position | access::timestamp)) != 0)
            config.refuse(prefix + "type", "reads the record's timestamp, partition or offset, which is supported only in a sink");
        return;
    }
    for (const unsigned part : {access::key, access::value}) {
        if ((uses & part) == 0) continue;
        const auto source = peek_converter(config, part == access::key ? "key" : "value");
        if (source.kind == converter_kind::protobuf || source.kind == converter_kind::json_schema)
            config.refuse(prefix + "type", "needs Connect's schema, which is not derived from Protobuf or JSON Schema");
        if (source.form == record_form::json && is_any(config.peek(prefix + "target.type"), {"Date", "Time", "Timestamp"}))
            config.refuse(prefix + "target.type", "needs a record with a schema; convert to string or unix");
    }
}

void note_delete_handling(connector& subject, const std::string& prefix) {
    if (subject.config.has(prefix + "delete.tombstone.handling.mode")) return;
    if (subject.config.has(prefix + "drop.tombstones") || subject.config.has(prefix + "delete.handling.mode"))
        subject.note("drop.tombstones and delete.handling.mode work as in Debezium 2.7. Debezium 3.7 ignores them.");
    else
        subject.note(
            "ExtractNewRecordState turns a delete into a null value, as in Debezium 3.7. To drop it, as 2.7 does, add "
            "`delete.tombstone.handling.mode: drop`.");
}

}  // namespace

std::vector<imported_transform> take_transforms(connector& subject) {
    auto& config = subject.config;
    std::vector<imported_transform> transforms;
    std::set<std::string> aliases;
    for (const auto& alias : config.take_list("transforms")) {
        if (!aliases.insert(alias).second) continue;
        const auto prefix = "transforms." + alias + ".";
        auto transform = take_step(config, prefix);
        const auto type = transform.entry["type"].text();
        const bool has_variable = config.peek(prefix + "regex").find("${") != std::string::npos;
        transform.is_plain_router = type == "RegexRouter" && !has_variable && transform.step.apply;
        if (type == "ExtractNewRecordState") note_delete_handling(subject, prefix);
        check_inputs(subject, prefix, transform.step.uses);
        take_predicate(config, prefix, transform);
        // A refused transform keeps its place in a partial route, where `check` reports it.
        if (!transform.step.apply) transform.step.uses |= access::value;
        transforms.push_back(std::move(transform));
    }
    // Connect does not run what the lists omit.
    config.ignore({"transforms.*", "predicates", "predicates.*"});
    return transforms;
}

}  // namespace mqb::connect_import
