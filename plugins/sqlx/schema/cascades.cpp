#include "cascades.hpp"

#include "type_mapping.hpp"

namespace mqb::sqlx::schema {

namespace {

bool is_passive_action(std::string_view action) { return action == "RESTRICT" || action == "NO ACTION"; }

bool have_same_actions(const foreign_key& first, const foreign_key& second) {
    const auto is_same = [](std::string_view a, std::string_view b) { return a == b || (is_passive_action(a) && is_passive_action(b)); };
    return is_same(first.on_update, second.on_update) && is_same(first.on_delete, second.on_delete);
}

bool link_same_columns(const foreign_key& first, const foreign_key& second) {
    return lower_case(first.parent.name) == lower_case(second.parent.name) &&
           std::ranges::is_permutation(first.columns, second.columns, {}, lower_case, lower_case);
}

// Replaces each name by the table's spelling. False: the table lacks one.
bool respell_columns(std::vector<std::string>& names, const table_description& table) {
    for (std::string& name : names) {
        const column* const found = table.find(name);
        if (found == nullptr) return false;
        name = found->name;
    }
    return true;
}

}  // namespace

// The template of `table` gives the parent the same prefix and suffix as the child.
table_id cascades::parent_in_target(const table_id& child, const table_id& source_parent) const {
    const bool is_in_same_schema = source_parent.schema.empty() || source_parent.schema == change.schema;
    if (is_in_same_schema && source_parent.name == change.table) return child;
    const std::string name = lower_case(child.name);
    const std::string source_name = lower_case(change.table);
    const std::size_t start = name.ends_with(source_name) ? name.rfind(source_name) : name.find(source_name);
    if (!is_in_same_schema || !settings.table.has_tokens() || source_name.empty() || start == std::string::npos)
        throw sdk::rejected("the source does not log the changes that cascade from ", broker::quoted(source_parent.name), " to ",
                            broker::quoted(change.table),
                            ", so the mirror needs that foreign key; use ${metadata:cdc.table} in `table` for tables of one database, "
                            "or create both tables and turn off auto_create_table");
    table_id parent = child;
    parent.name.replace(start, source_name.size(), source_parent.name);
    check_table_id(database.language, parent);
    const std::string folded = lower_case(parent.name);
    if (folded.starts_with("mqb_") || folded.starts_with("pg_") || folded.starts_with("sqlite_"))
        throw sdk::rejected("a foreign key refers to the reserved table name ", broker::quoted(parent.name));
    if (const auto existing = database.describe(parent.text())) return existing->location;
    const auto lower = database.language == dialect::postgres ? database.describe(table_id{parent.schema, folded}.text()) : std::nullopt;
    return lower ? lower->location : parent;
}

std::vector<foreign_key> cascades::wanted_by(const table_id& child) const {
    std::vector<foreign_key> wanted;
    for (foreign_key reference : source.foreign_keys) {
        // The source reads its keys from the catalog, which can be ahead of the log.
        if (!std::ranges::all_of(reference.columns, [&](const std::string& name) { return source.find(name) != nullptr; })) continue;
        reference.parent = parent_in_target(child, reference.parent);
        wanted.push_back(std::move(reference));
    }
    return wanted;
}

// A parent that has had no row yet starts with only the referenced columns.
void cascades::prepare_parent(const foreign_key& reference) const {
    table_editor editor(host, database);
    std::vector<std::string> key = reference.parent_columns;
    const std::optional<table_description> parent = database.describe(reference.parent.text());
    if (!parent) {
        std::vector<new_column> definitions;
        definitions.reserve(key.size());
        for (std::size_t i = 0; i < key.size(); ++i)
            definitions.push_back({key[i], indexable_type(resolved_type(database, source.columns.at(reference.columns[i])), key.size())});
        editor.create(reference.parent.text(), definitions, key);
        return;
    }
    if (!respell_columns(key, *parent))
        throw sdk::rejected("the table ", parent->sql_name, " needs the columns ", broker::quoted(joined(key)),
                            " for a cascading foreign key");
    if (std::ranges::none_of(parent->unique_keys, [&](const auto& unique) { return std::ranges::is_permutation(unique, key); }))
        editor.add_unique_key(*parent, key);
}

bool cascades::add_missing(const table_description& child) const {
    std::vector<foreign_key> unmatched = database.foreign_keys(child);
    bool has_added = false;
    for (foreign_key& reference : wanted_by(child.location)) {
        prepare_parent(reference);
        const auto is_link = [&](const foreign_key& existing) { return link_same_columns(existing, reference); };
        if (const auto found = std::ranges::find_if(unmatched, is_link); found != unmatched.end()) {
            if (!have_same_actions(*found, reference))
                throw sdk::rejected("the foreign key ", broker::quoted(found->name), " of ", child.sql_name, " must have ON UPDATE ",
                                    reference.on_update, " ON DELETE ", reference.on_delete,
                                    ", because the source does not log these actions");
            unmatched.erase(found);
            continue;
        }
        if (!respell_columns(reference.columns, child))
            throw sdk::rejected("the message needs the fields ", broker::quoted(joined(reference.columns)), " for a cascading foreign key");
        respell_columns(reference.parent_columns, database.require_table(reference.parent.text()));
        table_editor(host, database).add_foreign_key(child, reference);
        has_added = true;
    }
    for (const foreign_key& extra : unmatched)
        if (!is_passive_action(extra.on_update) || !is_passive_action(extra.on_delete))
            host.warn(sdk::join("the foreign key ", broker::quoted(extra.name), " of ", child.sql_name,
                                " has actions that the source lacks, so it can change or delete rows that the source keeps; drop it"));
    return has_added;
}

}  // namespace mqb::sqlx::schema
