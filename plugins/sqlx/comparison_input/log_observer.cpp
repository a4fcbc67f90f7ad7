#include "log_observer.hpp"

namespace mqb::sqlx::comparing {

namespace {

bool changes_children(std::string_view action) { return action == "CASCADE" || action.starts_with("SET"); }

bool changes_any(const events::table_definition& table, const events::change& update, std::span<const std::string> names) {
    for (std::size_t i = 0; i < update.before.size(); ++i) {
        if (update.before[i].data == update.after[i].data && update.before[i].is_null() == update.after[i].is_null()) continue;
        if (std::ranges::find(names, lower_case(table.columns[i].name), lower_case) != names.end()) return true;
    }
    return false;
}

}  // namespace

log_observer::log_observer(table_map& tables, backlog& messages, snapshots::capture& source, connection& database) : backlog_(messages) {
    for (auto& [name, table] : tables) {
        if (table.is_finished) continue;
        tables_[name] = &table;
        for (const snapshots::listed_table& part : table.parts) tables_[part.id.text()] = &table;
        add_ancestors(table, source, database);
    }
}

// A row can be deleted once, and can lose each of its parents once before that.
void log_observer::add_ancestors(compared_table& table, snapshots::capture& source, connection& database) {
    std::set<std::string> visited{table.id.text()};
    std::vector<events::cascading_key> keys = table.definition.foreign_keys;
    unsigned detaching_keys = 0;
    while (!keys.empty()) {
        const table_id parent{keys.back().schema, keys.back().table};
        if (keys.back().on_delete.starts_with("SET")) ++detaching_keys;
        cascades_.emplace(lower_case(parent.text()), cascade{&table, std::move(keys.back())});
        keys.pop_back();
        if (!visited.insert(parent.text()).second) continue;
        if (const std::optional<snapshots::table_query> described = source.describe_table(database, parent))
            std::ranges::copy(described->definition.foreign_keys, std::back_inserter(keys));
    }
    table.max_cascaded_deletes = 1 + detaching_keys;
}

sdk::metadata_view log_observer::observe(const events::table_definition& table, const events::change& change) {
    if (!cascades_.empty()) note_cascades(table, change);
    const bool is_partition = !table.root_name.empty();
    const table_id id = is_partition ? table_id{table.root_schema, table.root_name} : table_id{table.schema, table.name};
    const auto found = tables_.find(id.text());
    bool is_wanted = found != tables_.end();
    if (is_wanted && is_partition && change.what == events::operation::truncate) {
        note(id, "a partition was truncated");
        is_wanted = false;
    }
    backlog_.skip(is_wanted ? 0 : UINT64_MAX);
    return {};
}

void log_observer::note_cascades(const events::table_definition& parent, const events::change& change) {
    const auto [first, last] = cascades_.equal_range(lower_case(table_id{parent.schema, parent.name}.text()));
    for (auto entry = first; entry != last; ++entry) {
        const auto& [descendant, key] = entry->second;
        if (change.what == events::operation::remove && changes_children(key.on_delete)) descendant->unlogged.deleted_parent = parent.name;
        if (change.what == events::operation::update && changes_children(key.on_update) && changes_any(parent, change, key.referenced))
            descendant->unlogged.updated_parent = parent.name;
    }
}

void log_observer::announce(events::table_definition table, mirror::marker content) {
    if (content.kind == mirror::marker_kind::define && content.edits.empty()) return;
    note({table.schema, table.name}, content.reason.empty() ? "the table was altered" : content.reason);
}

void log_observer::note(const table_id& table, const std::string& reason) {
    const auto found = tables_.find(table.text());
    if (found != tables_.end()) found->second->unlogged.migration = sdk::join("the route has yet to follow a migration (", reason, ')');
}

}  // namespace mqb::sqlx::comparing
