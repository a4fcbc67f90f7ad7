#include "cascades.hpp"

#include "table_migration.hpp"
#include "table_model.hpp"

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

// SQLite's keys have no names, so each one with an action counts as the mirror's own.
void rebuild_with_cascades(const cascades& context, const table_description& child, std::vector<foreign_key> wanted) {
    std::erase_if(wanted, [&](const foreign_key& reference) {
        return std::ranges::any_of(reference.columns, [&](const std::string& name) { return child.find(name) == nullptr; });
    });
    const std::vector<foreign_key> existing = context.database.foreign_keys(child);
    for (const foreign_key& reference : existing) {
        const auto replaces = [&](const foreign_key& other) { return link_same_columns(reference, other); };
        const bool is_passive = is_passive_action(reference.on_update) && is_passive_action(reference.on_delete);
        if (is_passive && std::ranges::none_of(wanted, replaces)) wanted.push_back(reference);
    }
    const auto is_same = [](const foreign_key& first, const foreign_key& second) {
        return link_same_columns(first, second) && have_same_actions(first, second);
    };
    if (std::ranges::is_permutation(existing, wanted, is_same)) return;
    // After a refusal, follow() reports each difference.
    refusal_of([&] {
        table_migration(context.host, context.database, context.database.require_table(child.location.text())).replace_foreign_keys(wanted);
    });
}

// A table that was created without `repair` has text for MariaDB's own types, and a key needs the same type at both ends.
void adopt_parent_types(const cascades& context, const table_description& child, const table_description& parent,
                        const foreign_key& reference) {
    for (std::size_t i = 0; i < reference.columns.size(); ++i) {
        const source_column* const source = context.source.find(reference.columns[i]);
        const column* const referring = child.find(reference.columns[i]);
        const column* const referenced = parent.find(reference.parent_columns[i]);
        if (source == nullptr || referring == nullptr || referenced == nullptr || !is_mariadb_only(source->base)) continue;
        const sql_type current = type_of_column(context.database.language, *referring);
        const sql_type wanted = type_of_column(context.database.language, *referenced);
        if (is_mariadb_only(current) != is_mariadb_only(wanted))
            table_migration(context.host, context.database, child).convert(*referring, wanted);
    }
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
                            "or create both tables and set create: false");
    table_id parent = child;
    parent.name.replace(start, source_name.size(), source_parent.name);
    check_table_id(database.language, parent);
    const std::string folded = lower_case(parent.name);
    if (folded.starts_with("mqb_") || folded.starts_with("pg_") || folded.starts_with("sqlite_"))
        throw sdk::rejected("a foreign key refers to the reserved table name ", broker::quoted(parent.name));
    if (const auto existing = database.describe(parent.text())) return existing->location;
    const auto lower =
        database.language.traits.folds_unquoted_names ? database.describe(table_id{parent.schema, folded}.text()) : std::nullopt;
    return lower ? lower->location : parent;
}

std::vector<foreign_key> cascades::wanted_by(const table_id& child) const {
    std::vector<foreign_key> wanted;
    for (foreign_key reference : source.foreign_keys) {
        // The source reads its keys from the catalog, which can be ahead of the log.
        if (!std::ranges::all_of(reference.columns, [&](const std::string& name) { return source.find(name) != nullptr; })) continue;
        reference.parent = parent_in_target(child, reference.parent);
        const auto is_repeated = [&](const foreign_key& earlier) { return link_same_columns(earlier, reference); };
        if (std::ranges::none_of(wanted, is_repeated)) wanted.push_back(std::move(reference));
    }
    return wanted;
}

// A parent that has had no row yet starts with only the referenced columns. They need not be its primary key, but SQLite cannot
// add one later.
void cascades::prepare_parent(const foreign_key& reference) const {
    table_editor editor(host, database);
    std::vector<std::string> key = reference.parent_columns;
    std::optional<table_description> parent = database.describe(reference.parent.text());
    if (!parent) {
        std::vector<new_column> definitions;
        definitions.reserve(key.size());
        for (std::size_t i = 0; i < key.size(); ++i)
            definitions.push_back({key[i], database.language.indexable_type(
                                               type_in_target(settings, database, source.columns.at(reference.columns[i])), key.size())});
        parent = editor.create(reference.parent.text(), definitions,
                               database.language.traits.alters_constraints ? std::vector<std::string>{} : key);
    }
    if (!respell_columns(key, parent.value()))
        throw sdk::rejected("the table ", parent.value().sql_name, " needs the columns ", broker::quoted(joined(key)),
                            " for a cascading foreign key");
    editor.index_referenced_columns(parent.value(), key);
}

// Returns whether it dropped a key that differs from the source. A streamed row can declare the keys of a later time, so the drop waits
// for the message of the ALTER TABLE. Debezium's format has no such message.
bool cascades::retire(const table_description& child, const foreign_key& existing, bool has_other_actions) const {
    if (is_own_foreign_key(existing) && settings.format != changes::format::debezium) {
        if (change.action != changes::operation::none && !change.is_snapshot) return false;
        table_editor(host, database).drop_foreign_key(child, existing);
        return true;
    }
    const std::string title = sdk::join("the foreign key ", broker::quoted(existing.name), " of ", child.sql_name);
    if (has_other_actions)
        throw sdk::rejected(title,
                            " must have the ON UPDATE and ON DELETE actions of the source, which does not log them; replace or drop it");
    if (!is_passive_action(existing.on_update) || !is_passive_action(existing.on_delete))
        host.warn(title + " has actions that the source lacks, so it can change or delete rows that the source keeps; drop it");
    return false;
}

bool cascades::follow(const table_description& child) const {
    std::vector<foreign_key> missing = wanted_by(child.location);
    if (!database.language.traits.alters_constraints && settings.repair && change.action == changes::operation::none)
        rebuild_with_cascades(*this, child, missing);
    if (!database.language.traits.alters_constraints)  // its tables are created with their keys, before their parents
        for (const foreign_key& reference : missing) prepare_parent(reference);
    for (const foreign_key& existing : database.foreign_keys(child)) {
        const auto found = std::ranges::find_if(missing, [&](const foreign_key& wanted) { return link_same_columns(existing, wanted); });
        if (found == missing.end())
            retire(child, existing, false);
        else if (have_same_actions(*found, existing) || !retire(child, existing, true))
            missing.erase(found);
    }
    for (foreign_key& reference : missing) {
        if (!respell_columns(reference.columns, child)) {
            if (change.action == changes::operation::none) continue;  // a new column gets its key with its first row
            throw sdk::rejected("the message needs the fields ", broker::quoted(joined(reference.columns)), " for a cascading foreign key");
        }
        prepare_parent(reference);
        const table_description parent = database.require_table(reference.parent.text());
        respell_columns(reference.parent_columns, parent);
        if (settings.repair && settings.policy().widens_columns) adopt_parent_types(*this, child, parent, reference);
        table_editor(host, database).add_foreign_key(child, reference);
    }
    return !missing.empty();
}

}  // namespace mqb::sqlx::schema
