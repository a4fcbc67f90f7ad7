#include "table_changes.hpp"

#include "types/description.hpp"
#include "types/new_columns.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::clickhouse {

namespace {

void check_column_count(const config& settings, std::size_t count) {
    if (count > settings.max_columns)
        throw sdk::rejected("the table ", settings.table.text, " would have more than ", settings.max_columns,
                            " columns; raise max_columns");
}

bool holds_field(const config& settings, const typed_row& row, const std::string& name, const column_type& type) {
    const sdk::json_value* const value = row.fields.find(name);
    std::string unused;
    try {
        if (value != nullptr) append_value(unused, name, type, *value, member_type(row.type, name, 0), settings.rules_of(name));
    } catch (const sdk::failure&) { return false; }
    return true;
}

// A parsed type lacks these parts, so a new name would drop or change them.
bool has_special_parts(std::string_view type) {
    constexpr std::string_view parts[] = {"AggregateFunction(", "LowCardinality(", "Enum8(", "Enum16(", "Nested("};
    return std::ranges::any_of(parts, [type](std::string_view part) { return type.find(part) != std::string_view::npos; });
}

std::optional<std::string> needed_type(const config& settings, const typed_row& row, const described_column& column,
                                       const new_column& wanted) {
    const bool is_computed = !column.default_kind.empty() && column.default_kind != "DEFAULT";
    if (!settings.allows_change("widen") || is_computed || has_special_parts(column.type)) return std::nullopt;
    const column_type current = parse_type(column.type, "UTC");
    if (!current.is_fully_checked() || holds_field(settings, row, column.name, current)) return std::nullopt;
    std::string wider = widened_type(current, parse_type(wanted.type, "UTC"));
    if (!holds_field(settings, row, column.name, parse_type(wider, "UTC"))) return std::nullopt;
    return wider;
}

}  // namespace

std::string create_statement(const config& settings, const typed_row& row) {
    std::vector<new_column> columns = columns_for(row.type, row.fields);
    if (columns.empty())
        throw sdk::rejected("the table ", settings.table.text, " cannot be created from a payload without values or types");
    check_column_count(settings, columns.size());
    std::string key;
    for (const std::string& name : settings.key_columns()) {
        const auto column = std::ranges::find(columns, name, &new_column::name);
        if (column == columns.end()) throw sdk::rejected("key: the payload has no value for ", sdk::broker::quoted(name));
        column->type = parse_type(column->type, "UTC").name;  // without Nullable
        add_to_list(key, quoted_name(name));
    }
    std::string definitions;
    for (const new_column& column : columns) add_to_list(definitions, sdk::join(quoted_name(column.name), ' ', column.type));
    return sdk::join("CREATE TABLE IF NOT EXISTS ", settings.quoted_table(), " (", definitions,
                     ") ENGINE = ", key.empty() ? "MergeTree" : "ReplacingMergeTree", " ORDER BY tuple(", key,
                     ") SETTINGS non_replicated_deduplication_window = 1000");
}

std::string alter_statement(const config& settings, const typed_row& row, std::string_view description) {
    const std::vector<described_column> columns = parse_description(description);
    std::size_t count = columns.size();
    std::string actions;
    for (const new_column& wanted : columns_for(row.type, row.fields)) {
        const auto column = std::ranges::find(columns, wanted.name, &described_column::name);
        if (column != columns.end()) {
            const auto type = needed_type(settings, row, *column, wanted);
            if (type) add_to_list(actions, sdk::join("MODIFY COLUMN ", quoted_name(wanted.name), ' ', type.value()));
        } else if (settings.allows_change("add_columns")) {
            ++count;
            check_column_count(settings, count);
            add_to_list(actions, sdk::join("ADD COLUMN IF NOT EXISTS ", quoted_name(wanted.name), ' ', wanted.type));
        }
    }
    return actions.empty() ? "" : sdk::join("ALTER TABLE ", settings.quoted_table(), ' ', actions);
}

}  // namespace mqb::clickhouse
