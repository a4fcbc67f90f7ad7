#include "migrations.hpp"

#include "events/json_text.hpp"

namespace mqb::sqlx::mysql {

namespace {

// Nothing if the server may have rounded, padded or converted the literal.
std::optional<std::string> stored_json(const events::column_definition& column, const std::string& literal) {
    const std::string& declared = column.declared_type;
    const std::string stem = declared.substr(0, declared.find_first_of("( "));
    const bool is_integer = is_json_number(literal) && literal.find_first_of(".eE") == std::string::npos && literal != "-0";
    const bool is_boolean = declared == "tinyint(1)" || declared == "tinyint(1) unsigned";
    if (is_boolean && (literal == "0" || literal == "1")) return literal == "1" ? "true" : "false";
    if (is_integer && (stem.ends_with("int") || stem == "decimal")) return literal;
    const bool is_text = stem == "varchar" || stem == "char" || stem.ends_with("text");
    const bool is_label = stem == "enum" && !is_integer && std::ranges::count(column.labels, literal) > 0;
    if ((is_text || is_label) && !literal.ends_with(' ')) return events::json_string(literal);
    return {};
}

// Changes that were read after the rename, but have the former name, lacked what only the catalog knows of this column.
bool depends_on_catalog(const events::table_definition& table, const events::column_definition& column) {
    const auto has_column = [&](const events::cascading_key& key) { return std::ranges::count(key.columns, column.name) > 0; };
    return has_any_part(column.declared_type, {"tinyint(1)", "json", "uuid", "inet", "double("}) ||
           std::ranges::any_of(table.foreign_keys, has_column);
}

// Returns whether the edit leaves the mirror's rows equal to the source's.
bool add_edit(const binlog::column_change& change, const events::table_definition& table, std::vector<mirror::column_edit>& edits) {
    using kind = mirror::column_edit::kind;
    if (change.name.empty()) {
        edits.insert(edits.begin(), {kind::drop, change.former_name});  // another clause may take its name
        return true;
    }
    const auto column = std::ranges::find(table.columns, change.name, &events::column_definition::name);
    if (!change.former_name.empty()) {
        edits.push_back({kind::rename, change.name, change.former_name});
        return column != table.columns.end() && !depends_on_catalog(table, *column);
    }
    if (column == table.columns.end()) return false;
    const std::optional<std::string> json = change.literal ? stored_json(*column, *change.literal) : "";
    edits.push_back({.action = kind::add, .column = change.name, .value = json.value_or("")});
    return json.has_value();
}

}  // namespace

void migrations::follow(const binlog::table_effect& change, bool reuses_name) const {
    using enum binlog::effect;
    using cause = mirror::pass_cause;
    if (change.what <= rows_removed) follow_columns(change, reuses_name);
    switch (change.what) {
        case key_changed: return repair(change.name, cause::replaced_table, "it has another key");
        case partition_removed: return repair(change.name, cause::removed_partition, "a partition was removed, truncated or exchanged");
        case rows_removed: return repair(change.name, cause::replaced_table, "ALTER TABLE has removed or exchanged rows");
        case written: return repair(change.name, cause::lost_changes, "a session has logged a change without its whole rows");
        case dropped: return follow_drop(change);
        case moved_in: return repair(change.name, cause::replaced_table, "another table was renamed to it");
        case created:
        case created_if_missing:
            if (reuses_name && change.is_from_dump)
                engine_.announce({change.name.database, change.name.table}, mirror::gap_notice(cause::rewound_source));
            if (reuses_name) return repair(change.name, cause::replaced_table, "it was dropped and created again");
            if (change.what == created) engine_.created({change.name.database, change.name.table});
            return;
        default: return;
    }
}

void migrations::repair(const table_name& name, mirror::pass_cause cause, const std::string& reason) const {
    const std::vector<table_name> tables = name.table.empty() ? session_.tables.list() : std::vector{name};
    for (const table_name& table : tables) engine_.repair({table.database, table.table}, cause, reason);
}

void migrations::follow_columns(const binlog::table_effect& change, bool reuses_name) const {
    const std::optional<catalog_table> current = session_.tables.inspect(*session_.database, change.name);
    bool is_exact = current && !change.has_unknown_values && !reuses_name;
    if (current && current->can_be_captured()) {
        mirror::marker definition;
        for (const binlog::column_change& column : change.columns) is_exact &= add_edit(column, current->definition, definition.edits);
        const bool drops_column = !definition.edits.empty() && definition.edits.front().action == mirror::column_edit::kind::drop;
        if (drops_column && current->definition.key.empty())
            repair(change.name, mirror::pass_cause::replaced_table, "the dropped column may have been its key");
        if (!definition.edits.empty()) engine_.announce(current->definition, std::move(definition));
    }
    if (!is_exact) repair(change.name, mirror::pass_cause::changed_rows, "ALTER TABLE may have changed its rows");
}

// If the name is in use again, the mirror keeps its rows until the pass that the new table causes.
void migrations::follow_drop(const binlog::table_effect& change) const {
    const table_name& name = change.name;
    if (name.table.empty()) return session_.tables.warn_once("the database " + name.database + " was dropped; a mirror keeps its tables");
    if (session_.tables.inspect(*session_.database, name)) return;
    mirror::marker notice{.kind = mirror::marker_kind::drop, .reason = "it was dropped or renamed"};
    if (change.is_from_dump) notice.causes = {mirror::pass_cause::rewound_source};
    engine_.announce({name.database, name.table}, std::move(notice));
}

}  // namespace mqb::sqlx::mysql
