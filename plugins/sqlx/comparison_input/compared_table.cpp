#include "compared_table.hpp"

namespace mqb::sqlx::comparing {

namespace {

const std::string& table_named(const table_map& tables, const std::string& name) {
    std::vector<std::string> matches;
    for (const auto& [text, table] : tables)
        if (name == text || name == table.id.name || name == sdk::join(table.id.schema, '.', table.id.name)) matches.push_back(text);
    if (matches.empty()) throw sdk::bad_config("the input does not capture a table ", broker::quoted(name));
    if (matches.size() > 1) throw sdk::bad_config(broker::quoted(name), " can mean ", joined(matches, " or "), "; add the schema");
    return tables.find(matches.front())->first;
}

}  // namespace

table_map select_tables(std::vector<snapshots::listed_table> listed, std::span<const std::string> names) {
    table_map all;
    for (snapshots::listed_table& part : listed) {
        const table_id id = part.root.name.empty() ? part.id : part.root;
        if (id.name.starts_with("mqb_")) continue;  // a mirror leaves out the tables in which a bridge keeps its state
        compared_table& table = all[id.text()];
        table.id = id;
        table.definition = {id.schema, id.name};
        table.parts.push_back(std::move(part));
    }
    if (names.empty()) return all;
    table_map selected;
    for (const std::string& name : names) selected.insert(*all.find(table_named(all, name)));
    return selected;
}

bool compared_table::awaits_rows(const snapshots::progress_record& copies) const {
    return std::ranges::any_of(parts, [&](const snapshots::listed_table& part) {
        const std::string name = part.id.text();
        const auto found = copies.tables.find(name);
        if (found == copies.tables.end() || std::ranges::count(copies.notes.notices, name, &snapshots::saved_notice::table) > 0)
            return true;
        const snapshots::table_progress& state = found->second;
        return state.identity != part.identity || (!state.unread.empty() && !state.pass.is_optional);
    });
}

std::string compared_table::doubt() const {
    if (!unlogged.migration.empty()) return unlogged.migration;
    const bool outlasts_deletes = passes > max_cascaded_deletes;
    const std::string& parent = unlogged.updated_parent.empty() && !outlasts_deletes ? unlogged.deleted_parent : unlogged.updated_parent;
    if (parent.empty()) return {};
    return sdk::join("changes of ", parent, " that were in flight may have cascaded, which the server does not log");
}

}  // namespace mqb::sqlx::comparing
