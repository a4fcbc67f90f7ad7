#include "column_edits.hpp"

namespace mqb::sqlx {

namespace {

const numbered_column* find_number(const column_layout& layout, std::uint64_t number) {
    const auto found = std::ranges::find(layout, number, &numbered_column::number);
    return found == layout.end() ? nullptr : &*found;
}

std::string json_of_cell(value cell, const capture_config& settings) {
    constexpr std::string_view opening = "{\"\":";
    row_encoder encoder(settings.has_rfc3339_timestamps());
    encoder.clear();
    encoder.add("", cell);
    std::string_view json = encoder.finish();
    json.remove_prefix(opening.size());
    json.remove_suffix(1);
    return std::string(json);
}

}  // namespace

std::optional<column_layout> layout_between(const column_layout& before, const column_layout& after, const relation& table) {
    column_layout layout;
    for (const relation_column& column : table.columns) {
        const numbered_column* const former = find_name(before, column.name);
        const numbered_column* const present = find_name(after, column.name);
        if (former == nullptr && present == nullptr) return {};
        if (former != nullptr && present != nullptr && *former != *present) return {};
        const numbered_column& match = former != nullptr ? *former : *present;
        if (!layout.empty() && layout.back().number >= match.number) return {};
        layout.push_back(match);
    }
    for (const numbered_column& column : before)
        if (find_number(after, column.number) != nullptr && find_number(layout, column.number) == nullptr) return {};
    // A column that will be dropped cannot be told from a newer one that has had its name for a while.
    const bool ends_in_dropped = !layout.empty() && find_number(after, layout.back().number) == nullptr;
    if (ends_in_dropped && !after.empty() && after.back().number > layout.back().number) return {};
    return layout;
}

std::optional<std::vector<mirror::column_edit>> edits_between(const column_layout& before, const column_layout& after) {
    using kind = mirror::column_edit::kind;
    std::vector<mirror::column_edit> edits;
    for (const numbered_column& column : after) {
        const numbered_column* const former = find_number(before, column.number);
        if (former != nullptr && *former == column) continue;
        if (find_name(before, column.name) != nullptr) return {};
        if (former == nullptr)
            edits.push_back({kind::add, column.name});
        else
            edits.push_back({kind::rename, column.name, former->name});
    }
    for (const numbered_column& column : before)
        if (find_number(after, column.number) == nullptr) edits.push_back({kind::drop, column.name});
    return edits;
}

// Each partition has its own value. The text of a domain or an array would need its type, and JSON's null looks like NULL.
std::optional<std::string> value_of_old_rows(connection& database, std::uint32_t table, const std::string& column_name,
                                             const capture_config& settings) {
    enum : std::uint8_t { has_value, is_plain, type_oid, text };
    const std::string oid = std::to_string(table);
    statement query = database.sql("WITH RECURSIVE parts(part) AS (SELECT ");
    query << value{type::integer, oid}
          << "::oid UNION SELECT inhrelid FROM parts JOIN pg_inherits ON inhparent = part) SELECT DISTINCT atthasmissing, "
             "typtype IN ('b', 'e') AND typcategory <> 'A', atttypid, array_to_string(attmissingval, '') FROM parts "
             "JOIN pg_class c ON c.oid = part JOIN pg_attribute ON attrelid = part JOIN pg_type t ON t.oid = atttypid "
             "WHERE relkind = 'r' AND attname = "
          << value{type::text, column_name};
    const text_rows rows = database.rows(query);
    if (rows.size() != 1) return {};
    const std::vector<std::string>& row = rows.front();
    if (row[has_value] != "true") return "";
    if (row[is_plain] != "true" || row[text] == "null") return {};
    const type kind = postgres_type(broker::number_in<std::uint32_t>(row[type_oid]).value_or(0));
    std::string scratch;
    return json_of_cell(postgres_value(kind, row[text], scratch), settings);
}

}  // namespace mqb::sqlx
