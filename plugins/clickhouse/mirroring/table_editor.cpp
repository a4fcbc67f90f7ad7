#include "table_editor.hpp"

#include "json/text.hpp"

#include <mqb/sdk/base64.hpp>

namespace mqb::clickhouse::mirroring {

namespace {

bool is_plain_scalar(const stored_column& column) {
    const bool is_plain = column.declaration == column.type.name || column.declaration == sdk::join("Nullable(", column.type.name, ')');
    return is_plain && !column.type.is_container();
}

// Empty if it needs no change, or if no conversion without loss helps.
std::string wider_type(const stored_column& column, const new_column& wanted) {
    if (!is_plain_scalar(column)) return {};
    std::string wider = widened_type(column.type, parse_type(wanted.type, "UTC"));
    if (wider == column.declaration) return {};
    return wider;
}

// A String holds any value, and an operator may have chosen it for that reason.
std::string replacing_type(const stored_column& column, const new_column& wanted) {
    if (!is_plain_scalar(column)) return column.declaration;
    const column_type needed = parse_type(wanted.type, "UTC");
    const column_type wider = parse_type(widened_type(column.type, needed), "UTC");
    const bool holds_integers = wider.kind == type_kind::decimal && needed.kind == type_kind::integer;
    const bool suffices = wider.kind == needed.kind || wider.kind == type_kind::string || holds_integers;
    return suffices ? sdk::join("Nullable(", wider.name, ')') : wanted.type;
}

std::string work_type(const table_editor& editor, const stored_table* target, const new_column& wanted) {
    const stored_column* const column = target != nullptr ? target->find(wanted.name) : nullptr;
    if (column == nullptr) return wanted.type;
    const bool follows_source = editor.may_replace(*target) && editor.item.type_of(wanted.name) != nullptr;
    return follows_source ? replacing_type(*column, wanted) : column->declaration;
}

// A step may omit the field from some rows, as from those that the work table has already.
std::string work_default(server& database, const stored_table& work, const stored_table* target, const std::string& name) {
    const stored_column* const column = target != nullptr ? target->find(name) : nullptr;
    if (column == nullptr || column->default_sql.empty()) return {};
    if (has_rows(database, work)) column->require_constant_default();
    return " DEFAULT " + column->default_sql;
}

bool is_skipped(const config& settings, const stored_table* target, const std::string& field) {
    return settings.ignores_unknown_fields() && !settings.allows_change("add_columns") && target != nullptr &&
           target->find(field) == nullptr;
}

void limit_columns(const config& settings, std::size_t count) {
    if (count > settings.max_columns)
        throw sdk::rejected("the table would have more than ", settings.max_columns, " columns; raise max_columns");
}

// The server gives existing rows the default of a new column.
std::string default_clause(const incoming& item, const new_column& column, const std::string& value) {
    if (value.empty()) return {};
    const column_type type = parse_type(column.type, "UTC");
    std::string encoded;
    append_value(encoded, column.name, type, json::read_tree(value, "a default value"), item.type_of(column.name), {});
    const std::string text = json::unquoted(encoded);
    if (!sdk::is_utf8(text)) {
        std::string printable;
        sdk::append_base64(printable, text);
        return sdk::join(" DEFAULT base64Decode('", printable, "')");
    }
    const std::string literal = quoted_string(text);
    if (type.kind == type_kind::timestamp) return sdk::join(" DEFAULT parseDateTime64BestEffort(", literal, ", ", type.scale, ", 'UTC')");
    return sdk::join(" DEFAULT CAST(", literal, " AS ", type.name, ')');
}

// Empty if the table is not as the edit expects.
std::string action_of(const incoming& item, const stored_table& table, const mirror::column_edit& edit) {
    const std::string name = quoted_name(edit.column);
    if (edit.action == mirror::column_edit::kind::drop) return table.is_in_key(edit.column) ? "" : "DROP COLUMN IF EXISTS " + name;
    if (table.find(edit.column) != nullptr) return {};
    if (edit.action == mirror::column_edit::kind::rename) {
        if (table.find(edit.former_name) == nullptr || table.is_in_key(edit.former_name)) return {};
        return sdk::join("RENAME COLUMN ", quoted_name(edit.former_name), " TO ", name);
    }
    const std::vector<new_column> columns = item.columns();
    const auto added = std::ranges::find(columns, edit.column, &new_column::name);
    if (added == columns.end()) return {};
    // The form of MySQL's BIT depends on the options of the capture.
    if (!edit.value.empty() && item.source().sql_types.at(static_cast<std::size_t>(added - columns.begin())).starts_with("bit")) return {};
    return sdk::join("ADD COLUMN ", name, ' ', added->type, default_clause(item, *added, edit.value));
}

}  // namespace

std::optional<stored_table> table_editor::create(const table_name& name) const {
    if (!database.settings().allows_change("create"))
        throw sdk::rejected("the table ", name.text(), " does not exist; create it, or set create: true");
    if (item.change().action == changes::operation::none && !item.describes_rows()) return std::nullopt;
    if (item.key().empty()) throw sdk::rejected("the message does not name the key of the table ", name.text(), "; set `key`");
    const std::vector<new_column> columns = item.columns();
    limit_columns(database.settings(), columns.size());
    database.alter(creation_of(name, columns, item.key()));
    std::optional<stored_table> created = describe_table(database, name);
    if (!created) throw sdk::disconnected("the table ", name.text(), " was dropped right after its creation");
    return created;
}

bool table_editor::fit(row_buffer& target, const std::vector<new_column>& wanted) const {
    const config& settings = database.settings();
    const stored_table& table = target.table();
    std::string actions;
    std::size_t added = 0;
    for (const new_column& column : wanted) {
        const stored_column* const current = table.find(column.name);
        if (current == nullptr && settings.allows_change("add_columns")) {
            ++added;
            limit_columns(settings, table.columns.size() + added);
            add_to_list(actions, sdk::join("ADD COLUMN ", quoted_name(column.name), ' ', column.type));
        } else if (current != nullptr && settings.allows_change("widen") && !table.is_in_key(column.name)) {
            const std::string wider = wider_type(*current, column);
            if (!wider.empty()) add_to_list(actions, sdk::join("MODIFY COLUMN ", quoted_name(column.name), ' ', wider));
        } else if (is_skipped(settings, &table, column.name)) {
            target.ignore(column.name);
        }
    }
    if (actions.empty()) return false;
    database.alter(sdk::join("ALTER TABLE ", table.name.sql(), ' ', actions));
    target.refresh();
    return added != 0;
}

bool table_editor::apply(row_buffer& target, const mirror::column_edit& edit) const {
    const bool is_drop = edit.action == mirror::column_edit::kind::drop;
    if (is_drop && !database.settings().drop_columns) return true;
    if (!item.describes_rows() || (!is_drop && !database.settings().allows_change("add_columns"))) return false;
    const std::string action = action_of(item, target.table(), edit);
    if (action.empty()) return false;
    database.alter(sdk::join("ALTER TABLE ", target.table().name.sql(), ' ', action));
    target.refresh();
    return true;
}

stored_table table_editor::create_work_table(const table_name& name, const stored_table* target) const {
    const std::vector<std::string>& key = item.key();
    if (key.empty()) throw sdk::rejected("the marker lacks the metadata cdc.columns");
    std::vector<new_column> columns;
    for (const std::string& part : key) {
        const stored_column* const stored = target != nullptr ? target->find(part) : nullptr;
        if (stored != nullptr && !item.describes_rows()) columns.push_back({part, stored->declaration});
    }
    for (const new_column& column : item.columns()) {
        const bool is_written = item.describes_rows() || std::ranges::count(key, column.name) != 0;
        if (!is_written || is_skipped(database.settings(), target, column.name)) continue;
        if (std::ranges::count(columns, column.name, &new_column::name) == 0)
            columns.push_back({column.name, work_type(*this, target, column)});
    }
    drop_table(database, name);
    database.execute(creation_of(name, columns, key));
    return describe_table(database, name).value();
}

void table_editor::fit_work_table(row_buffer& work, const stored_table* target) const {
    std::string actions;
    for (const new_column& column : item.columns()) {
        if (is_skipped(database.settings(), target, column.name))
            work.ignore(column.name);
        else if (work.table().find(column.name) == nullptr)
            add_to_list(actions, sdk::join("ADD COLUMN ", quoted_name(column.name), ' ', work_type(*this, target, column),
                                           work_default(database, work.table(), target, column.name)));
    }
    if (actions.empty()) return;
    limit_columns(database.settings(), work.table().columns.size());
    database.execute(sdk::join("ALTER TABLE ", work.table().name.sql(), ' ', actions));
    work.refresh();
}

void table_editor::require_key_of(const stored_table& target) const {
    if (item.key().empty() || target.has_key(item.key())) return;
    throw sdk::rejected("the table ", target.name.text(), " is sorted by (", quoted_names(target.key), "), but its source has the key (",
                        quoted_names(item.key()), "); ", may_replace(target) ? "a repair replaces it" : "create it with that sorting key");
}

bool table_editor::may_replace(const stored_table& target) const {
    return target.is_created && database.settings().allows_change("create") && database.settings().allows_change("widen");
}

}  // namespace mqb::clickhouse::mirroring
