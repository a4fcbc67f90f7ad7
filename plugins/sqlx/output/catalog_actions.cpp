#include "catalog_actions.hpp"

#include "schema/cut_over.hpp"
#include "schema/target_check.hpp"
#include "table_names.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <map>

namespace mqb::sqlx {

namespace {

// Nothing: the template needs more than the name of the source's table.
std::optional<std::string> name_for_listed_table(sdk::host_ref host, const config& options, table_names& names,
                                                 const mirror::table_report& table) {
    if (!options.table.has_tokens()) return std::string(std::string_view(options.table));
    sdk::metadata_block metadata;
    metadata.text("cdc.schema", table.schema).text("cdc.table", table.table);
    mqb_message raw{};
    raw.metadata = metadata.buffer();
    if (std::string rendered; !host.render(sdk::template_field{options.table.number}, raw, rendered)) return {};
    changes::change change;
    change.schema = table.schema;
    change.table = table.table;
    changes::reader reader(changes::format::row);
    return names.of({0, 0, sdk::message_view(&raw), change, reader});
}

// By target.
std::map<std::string, std::string> stored_origins(mirror_records& records) {
    std::map<std::string, std::string> origins;
    for (const std::string& json : records.load(mirror::entry_kind::record)) {
        const mirror::table_record record = mirror::decode_record(json);
        if (!record.origin.empty()) origins.emplace(record.target, record.origin);
    }
    return origins;
}

struct catalog_visitor {
    using level = mirror::finding::level;

    sdk::host_ref host;
    const config& options;
    connection& database;
    mirror_records& records;
    const mirror::report& request;
    const bool is_check = request.action == mirror::report_action::check;
    const level obstacle = is_check && request.has_steps ? level::warning : level::error;  // a step may leave the table out
    table_names names{host, options};
    std::map<std::string, std::string> sources = {};  // by target
    const std::map<std::string, std::string> origins = stored_origins(records);
    std::vector<mirror::finding> refusals = {};  // that stop a route also without `repair`

    // Empty unless the route would stop because another source has filled the target.
    std::string origin_refusal(const std::string& name, const std::string& origin) {
        if (!options.repair || !origins.contains(name)) return {};
        const mirror::table_record record{.origin = origins.at(name)};
        if (record.origin.ends_with(origin)) return {};
        const std::optional<table_description> target = database.describe(name);
        if (!target) return {};
        return mirror::source_refusal(records.policy_for(options), record, records.survey(*target, {}, {}), origin);
    }

    std::vector<mirror::finding> check_target(const schema::table_model& model, const std::string& name) {
        std::vector<mirror::finding> findings = schema::check_target(model, name);
        const std::string warning = mirror::other_writer_warning(records.policy_for(options), name);
        if (!warning.empty()) findings.push_back({level::warning, warning});
        return findings;
    }

    std::vector<mirror::finding> visit(const mirror::table_report& table, const std::string& title) try {
        const std::optional<std::string> name = name_for_listed_table(host, options, names, table);
        if (!name) return {{is_check ? level::note : level::error, "skipped, because `table` needs more than cdc.schema and cdc.table"}};
        const schema::table_model model(options, database, table.definition, request.has_steps);
        if (!is_check) return schema::cut_over(host, model, *name);
        if (const std::string refusal = records.direction_refusal(*name, table.mirror_of); !refusal.empty()) {
            refusals.push_back({obstacle, sdk::join(title, ": ", refusal)});
            return {};
        }
        if (const std::string refusal = origin_refusal(*name, table.origin); !refusal.empty()) return {{obstacle, refusal}};
        const auto [first, is_new] = sources.emplace(*name, title);
        if (is_new) return check_target(model, *name);
        return {{obstacle,
                 sdk::join("it has the same target as ", first->second, "; exclude one, or use cdc.schema and cdc.table in `table`")}};
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        return {{obstacle, failed.what()}};
    }

    mirror::finding visit(const mirror::sequence_report& sequence) try {
        std::optional<std::string> name;
        if (options.table.has_tokens())
            name = name_for_listed_table(host, options, names, {.schema = sequence.schema, .table = sequence.name});
        else
            name = table_id{table_id::parse(std::string_view(options.table)).schema, sequence.name}.text();
        return schema::cut_over_sequence(database, name, sequence.next_value);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        return {level::error, sdk::join("cannot set this sequence: ", failed.what())};
    }
};

}  // namespace

std::vector<mirror::finding> serve_catalog_action(sdk::host_ref host, const config& options, connection& database, mirror_records& records,
                                                  const mirror::report& request) {
    catalog_visitor visitor{host, options, database, records, request};
    std::vector<mirror::finding> findings;
    for (const mirror::table_report& table : request.tables) {
        if (table.table.starts_with("mqb_")) continue;
        const std::string title = sdk::join(table.schema, '.', table.table);
        for (const mirror::finding& found : visitor.visit(table, title))
            findings.push_back({found.severity, sdk::join(title, ": ", found.text)});
    }
    for (const mirror::sequence_report& sequence : request.sequences) {
        const mirror::finding found = visitor.visit(sequence);
        findings.push_back({found.severity, sdk::join(sequence.schema, '.', sequence.name, ": ", found.text)});
    }
    if (!visitor.is_check) return findings;
    if (const std::size_t count = visitor.sources.size(); count > options.max_destinations)
        findings.push_back({mirror::finding::level::warning, sdk::join("the source has ", count, " tables, and the mirror stops after ",
                                                                       options.max_destinations, "; raise max_destinations")});
    if (std::optional<mirror::finding> cycles = schema::check_key_cycles(database)) findings.push_back(std::move(*cycles));
    // A route can work despite a finding, as if the table gets no rows. Without `repair`, its check keeps its exit code.
    if (!options.repair)
        for (mirror::finding& found : findings) found.severity = mirror::finding::level::note;
    findings.insert(findings.begin(), visitor.refusals.begin(), visitor.refusals.end());
    return findings;
}

}  // namespace mqb::sqlx
