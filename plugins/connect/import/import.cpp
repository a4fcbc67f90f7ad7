// Runs the translators for each connector and assembles the route file.
#include "import.hpp"

#include <algorithm>
#include <set>

#include "classes/defined.hpp"
#include "kafka/endpoints.hpp"
#include "providers.hpp"
#include "translators.hpp"
#include "worker.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

bool has_class(const definition& entry, const std::string& alias) {
    return is_any(entry.value("connector.class"), {alias, alias + "Connector", "org.apache.kafka.connect.mirror." + alias + "Connector"});
}

bool is_mirror_companion(const definition& entry) { return has_class(entry, "MirrorCheckpoint") || has_class(entry, "MirrorHeartbeat"); }

std::pair<std::string, std::string> cluster_aliases(const definition& entry) {
    if (entry.is_dedicated) return entry.clusters;
    return {entry.value("source.cluster.alias", "source"), entry.value("target.cluster.alias", "target")};
}

// One route does the work of a flow's source and checkpoint connectors.
void fold_mirror_connectors(definitions& inputs) {
    for (auto& entry : inputs) {
        const auto switch_entry = entry.entries.find("sync.group.offsets.enabled");
        if (!has_class(entry, "MirrorSource") || entry.is_dedicated || switch_entry == entry.entries.end()) continue;
        entry.entries.erase(switch_entry);
        entry.notes.emplace_back("sync.group.offsets.enabled counts only on a MirrorCheckpointConnector that is imported with this one.");
    }
    for (const auto& companion : inputs) {
        if (!is_mirror_companion(companion)) continue;
        const bool is_heartbeat = has_class(companion, "MirrorHeartbeat");
        bool has_flow = false;
        for (auto& flow : inputs) {
            if (!has_class(flow, "MirrorSource") || (!is_heartbeat && cluster_aliases(flow) != cluster_aliases(companion))) continue;
            if (!is_heartbeat) merge_checkpoints(companion, flow);
            has_flow = true;
        }
        if (has_flow) continue;
        throw bad_file(companion.file + ": connector.class: import " + simple_name(companion.value("connector.class")) +
                       " together with the MirrorSourceConnector of the same cluster aliases");
    }
    std::erase_if(inputs, is_mirror_companion);
}

std::multiset<std::string> mirrored_clusters(const definitions& inputs) {
    std::multiset<std::string> aliases;
    for (const auto& entry : inputs)
        if (has_class(entry, "MirrorSource")) aliases.insert(cluster_aliases(entry).first);
    return aliases;
}

// An empty alias can stand for any cluster.
bool is_target_mirrored(const definition& flow, const std::multiset<std::string>& sources) {
    const auto [source, target] = cluster_aliases(flow);
    if (target.empty()) return sources.size() > 1;
    const std::size_t own_count = source.empty() ? 1 : 0;
    return sources.contains(target) || sources.count("") > own_count;
}

std::optional<definition> extract_worker(definitions& inputs) {
    std::optional<definition> worker;
    for (const auto& entry : inputs) {
        if (!entry.is_worker) continue;
        if (worker) throw bad_file(entry.file + ": is a second worker, after " + worker->file + "; import each Connect cluster separately");
        worker = entry;
    }
    std::erase_if(inputs, [](const definition& entry) { return entry.is_worker; });
    if (worker && inputs.empty()) throw bad_file(worker->file + ": has no connector.class; name the connectors' files too");
    return worker;
}

void take_framework_properties(connector& subject) {
    auto& config = subject.config;
    if (!subject.is_sink) {
        constexpr std::string_view reason = "the route is at least once; remove the property to accept duplicates after a crash";
        config.take_only("exactly.once.support", "requested", reason);
        for (const auto* key :
             {"worker.exactly.once.source.support", "target.cluster.exactly.once.source.support", "exactly.once.source.support"})
            if (base::lower_case(config.take(key, "")) == "enabled") config.refuse(key, reason);
    }
    const auto* own_client = subject.is_sink ? "worker.consumer." : "worker.producer.";
    for (const auto& key : config.keys("worker."))
        if (!key.starts_with(own_client)) config.take(key);
    config.ignore({"tasks.max*", "config.action.reload", "config.providers*", "confluent.license*", "confluent.topic*", "*.plugin.version",
                   "offsets.storage.topic", "offset.flush.*", "transaction.boundary*", "internal.key.converter*",
                   "internal.value.converter*", "_comment*"});
}

void take_name(connector& subject) {
    subject.name = subject.config.take("name", "");
    if (subject.name != printable(subject.name)) subject.config.refuse("name", "must not contain control characters");
    if (!subject.name.empty()) return;
    subject.name = printable(file_stem(subject.config.place()));
    if (subject.is_sink)
        subject.note("Assumed the connector's name, " + subject.name + ", from its file. The consumer group depends on it.");
}

void run_translators(connector& subject) {
    subject.class_name = subject.config.require("connector.class");
    const translator* entry = find_translator(subject.class_name);
    subject.is_sink = entry != nullptr && entry->is_sink;
    take_name(subject);
    if (entry == nullptr) {
        subject.config.refuse("connector.class", subject.class_name + " is not supported; --help lists the classes");
        subject.notes.clear();
        return;
    }
    entry->translate(subject);
    if (entry->class_name != mirror_source_class) {
        translate_records(subject);
        add_kafka_endpoints(subject);
    }
    add_error_policy(subject);
    take_framework_properties(subject);
    const auto classes = classes_named(subject.class_name);
    for (const auto& key : subject.config.unread()) settle_property(subject.config, key, classes);
}

void add_wrapped_comment(node& target, const std::string& sentence) {
    constexpr std::size_t width = 106;
    std::string line;
    for (const auto& word : split(sentence, ' ')) {
        if (!line.empty() && line.size() + word.size() >= width) {
            target.comment(line);
            line = " ";
        }
        line += line.empty() ? word : " " + word;
    }
    target.comment(line);
}

node route_node(const route& source, bool is_paused) {
    node result;
    if (is_paused) result["enabled"] = false;
    if (source.options.find("order_by") == nullptr) result["require"].append("ordered");
    for (const auto& option : source.options.children())
        if (!is_any(option.key(), {"steps", "dead_letters"})) result[option.key()] = option;
    if (result["require"].empty()) result.erase("require");
    result["input"] = source.input;
    if (const node* steps = source.options.find("steps")) result["steps"] = *steps;
    result["output"] = source.output;
    if (const node* dead_letters = source.options.find("dead_letters")) result["dead_letters"] = *dead_letters;
    return result;
}

class importer {
public:
    explicit importer(std::optional<definition> worker) : worker_(std::move(worker)) {
        if (worker_) report("worker", worker_->notes, ignored_worker_keys(*worker_));
    }

    void add(definition input, const std::multiset<std::string>& mirror_sources) {
        const auto* fallback = has_class(input, "MirrorSource") ? byte_array_converter : json_converter;
        if (!input.is_dedicated) inherit_worker(worker_ ? &*worker_ : nullptr, fallback, input);
        for (auto& [key, entry] : input.entries) entry.value = providers_.replace(entry.value);
        connector subject;
        subject.has_onward_mirror = is_target_mirrored(input, mirror_sources);
        subject.config = properties(input.file, std::move(input.entries));
        subject.notes = input.notes;
        run_translators(subject);
        if (input.is_paused) subject.note("The connector is paused or stopped; remove `enabled: false` to run its route.");
        add_routes(subject, input.is_paused);
        mark_gaps(subject);
        variables_.merge(subject.variables);
        report(subject.name, subject.notes, subject.config.spellings(property::use::ignored));
        if (const auto undefined = subject.config.spellings(property::use::undefined); !undefined.empty())
            result_.notices.push_back(subject.name + ": ignored, because their class does not define them: " + join(undefined, ", "));
        for (const auto& refusal : subject.config.refusals()) result_.refusals.push_back(refusal + " (connector " + subject.name + ")");
    }

    import_result finish() {
        const auto body = node::map({{"routes", routes_}}).yaml();
        variables_.insert(providers_.variables().begin(), providers_.variables().end());
        std::string list;
        for (const auto& [name, meaning] : variables_)
            if (body.find("${" + name + "}") != std::string::npos) list += "#   " + name + ": " + printable(meaning) + "\n";
        result_.route_file = list.empty() ? body : "# Set these variables in the environment or in .env:\n" + list + body;
        return result_;
    }

private:
    void add_routes(connector& subject, bool is_paused) {
        bool is_unique = variable_prefixes_.insert(variable_name(subject.name)).second;
        for (const auto& source : subject.routes) {
            if (routes_.find(source.name) != nullptr) is_unique = false;
            node& target = routes_[source.name];
            target = route_node(source, is_paused);
            if (&source != &subject.routes.front()) continue;
            for (const auto& sentence : subject.notes) add_wrapped_comment(target, sentence);
        }
        if (!is_unique)
            subject.config.refuse("name", "gives the same route or variable names as another connector; import them separately");
    }

    void mark_gaps(const connector& subject) {
        const auto refusals = subject.config.refusals();
        if (refusals.empty()) return;
        const std::string& first = subject.routes.empty() ? subject.name : subject.routes.front().name;
        node& gaps = routes_[first]["MISSING"];
        gaps.comment("The route lacks these parts. Add them, then remove this key.");
        for (const auto& refusal : refusals) gaps.append(literal(refusal));
        for (const auto& source : subject.routes)
            if (source.name != first) routes_[source.name]["MISSING"].append(literal("see the route " + first));
    }

    void report(const std::string& name, const std::vector<std::string>& notes, const std::vector<std::string>& ignored) {
        const auto label = name + ": ";
        for (const auto& sentence : notes) result_.notices.push_back(label + sentence);
        if (!ignored.empty()) result_.notices.push_back(label + "ignored: " + join(ignored, ", "));
    }

    std::optional<definition> worker_;
    provider_variables providers_;
    std::map<std::string, std::string> variables_;
    std::set<std::string> variable_prefixes_;
    node routes_;
    import_result result_;
};

}  // namespace

import_result import_connectors(definitions inputs) {
    importer session(extract_worker(inputs));
    fold_mirror_connectors(inputs);
    const auto mirror_sources = mirrored_clusters(inputs);
    for (auto& input : inputs) session.add(std::move(input), mirror_sources);
    return session.finish();
}

}  // namespace mqb::connect_import
