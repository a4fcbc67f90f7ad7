#include "catalog_check.hpp"

#include "state_table.hpp"
#include "table_editor.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

// Throws rejected.
void check_target(server& database, const incoming& item, const table_name& name, bool has_steps) {
    const config& settings = database.settings();
    const std::optional<stored_table> target = describe_table(database, name);
    const table_editor editor{database, item};
    if (!target) {
        if (!settings.allows_change("create"))
            throw sdk::rejected("the table ", name.text(), " does not exist; create it, or set create: true");
        return;
    }
    if (!editor.may_replace(*target)) editor.require_key_of(*target);
    if (has_steps || settings.allows_change("add_columns") || settings.ignores_unknown_fields()) return;
    for (const new_column& column : item.columns())
        if (target->find(column.name) == nullptr)
            throw sdk::rejected("the table ", name.text(), " has no writable column ", sdk::broker::quoted(column.name), "; add it");
}

// Nothing if the template needs more than the table's name.
std::optional<table_name> target_in_catalog(incoming& item) try { return item.target(); } catch (const sdk::failure&) {
    return std::nullopt;
}

}  // namespace

std::vector<mirror::finding> check_catalog(server& database, const mirror::report& request) {
    using level = mirror::finding::level;
    std::vector<mirror::finding> findings;
    std::set<std::string> targets;
    incoming item(database.host(), database.settings());
    for (const mirror::table_report& table : request.tables) {
        if (table.definition.empty() || table.table.starts_with("mqb_")) continue;
        const auto add = [&](level severity, std::string_view text) {
            findings.push_back({severity, sdk::join(table.schema, '.', table.table, ": ", text)});
        };
        sdk::metadata_block metadata;
        metadata.text(mirror::marker_key, "{}")
            .text("cdc.schema", table.schema)
            .text("cdc.table", table.table)
            .text("cdc.columns", table.definition);
        mqb_message message{};
        message.metadata = metadata.buffer();
        try {
            item.read(sdk::message_view(&message));
            item.key();  // refuses a table without one
            if (!item.source().cascades.empty())
                add(level::warning,
                    "MySQL does not log the cascades of its foreign keys, so each one leaves the table in doubt until it is read again");
            const std::optional<table_name> name = target_in_catalog(item);
            if (!name) continue;
            if (!targets.insert(name->text()).second)
                throw sdk::rejected("another table also goes to ", name->text(), "; use a template in `table` that tells them apart");
            const std::string warning = mirror::other_writer_warning(repair_policy_of(database.settings()), name->text());
            if (!warning.empty()) add(level::warning, warning);
            check_target(database, item, *name, request.has_steps);
        } catch (const sdk::failure& error) {
            if (error.answer != sdk::status::rejected) throw;
            add(level::error, error.what());
        }
    }
    return findings;
}

}  // namespace mqb::clickhouse::mirroring
