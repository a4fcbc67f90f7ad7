#include "row_builder.hpp"

namespace mqb::sqlx {

row_builder::row_builder(sdk::host_ref host, const config& options, const dialect& language)
    : host_(host), converter_(host, options, language), listed_fields_(options.fields.begin(), options.fields.end()),
      policy_(options.policy()) {}

void row_builder::adopt(const target_table& table) {
    table_ = &table;
    converter_.adopt(table);
    clearable_.clear();
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        const column& target = table.columns[index];
        if (!target.is_nullable || target.has_default || target.is_generated) continue;
        const auto names_it = [&](const std::string& name) { return table.find(name) == &target; };
        if (index != table.extra && (listed_fields_.empty() || std::ranges::any_of(listed_fields_, names_it))) clearable_.push_back(index);
    }
}

// Fields usually come in the order of the columns.
std::optional<std::size_t> row_builder::column_for(field_span fields, std::size_t position) const {
    if (position < table_->columns.size() && table_->columns[position].name == fields[position].name) return position;
    const column* const found = table_->find(fields[position].name);
    if (found == nullptr) return {};
    return static_cast<std::size_t>(found - table_->columns.data());
}

bool row_builder::suggests_new_column(field_span fields) {
    constexpr std::size_t max_remembered = 256, max_name_size = 64;
    const std::size_t remembered = unknown_names_.size();
    bool has_unknown = false;
    for (std::size_t position = 0; position < fields.size(); ++position) {
        const std::string_view name = fields[position].name;
        if (column_for(fields, position) || name.size() > max_name_size) continue;
        has_unknown = true;
        if (unknown_names_.size() < max_remembered && !unknown_names_.contains(name)) unknown_names_.emplace(name);
    }
    return unknown_names_.size() > remembered || (has_unknown && suggested_.is_due(std::chrono::seconds(1)));
}

void row_builder::assign_row(field_span fields, std::span<const std::string> json_nulls, table_row& row) {
    row.clear(table_->columns.size());
    std::string extra;
    bool has_dropped = false;
    for (std::size_t position = 0; position < fields.size(); ++position) {
        const json_field& field = fields[position];
        const std::optional<std::size_t> found = column_for(fields, position);
        if (found && found != table_->extra) {
            const std::size_t index = found.value();
            if (!table_->columns[index].is_generated) row.set(index, converter_.convert(field, index, row.scratch[index], json_nulls));
        } else if (table_->extra) {
            extra += extra.empty() ? '{' : ',';
            append_json_string(extra, field.name);
            extra.append(":").append(field.raw);
        } else if (!policy_.adds_columns || !field.parsed.is_null()) {  // the column is added with its first value
            drop_field(field.name);
            has_dropped = true;
        }
    }
    if (has_dropped) host_.count("rows_with_lost_cells", 1);
    if (!extra.empty()) {
        const std::size_t index = table_->extra.value();
        row.scratch[index] = extra + '}';
        row.set(index, {type::json, row.scratch[index]});
    }
    require_key(row);
    if (table_->version) require_version(row);
}

void row_builder::clear_absent_cells(table_row& row, bool is_update) const {
    for (const std::size_t index : clearable_) {
        if (row.has(index)) continue;
        if (policy_.removed_fields == removed_field_policy::clear) row.set(index, {});
        if (!policy_.removed_fields && is_update)
            throw sdk::rejected("the document has no field for the column ", broker::quoted(table_->columns[index].name), " of ",
                                table_->sql_name, "; set on_removed_field to clear or keep, or list the documents' columns in `fields`");
    }
    if (!table_->extra || row.has(table_->extra.value())) return;
    const column& extra = table_->columns[table_->extra.value()];
    row.set(table_->extra.value(), extra.is_nullable && !extra.has_default ? value{} : value{type::json, "{}"});
}

void row_builder::assign_identity(field_span fields, table_row& row, std::span<const std::string> json_nulls) {
    row.clear(table_->columns.size());
    for (std::size_t position = 0; position < fields.size(); ++position) {
        const std::optional<std::size_t> found = column_for(fields, position);
        if (!found || found == table_->extra) continue;
        const std::size_t index = found.value();
        const bool is_version = index == table_->version;
        if (!table_->key.empty() && !table_->is_key(index) && !is_version) continue;
        const value cell = converter_.convert(fields[position], index, row.scratch[index], json_nulls);
        if (!is_version || !cell.is_null()) row.set(index, cell);
    }
}

void row_builder::require_key(const table_row& row) const {
    for (const std::size_t index : table_->key)
        if (!row.has_value(index))
            throw sdk::rejected("the message has no value for the key column ", broker::quoted(table_->columns[index].name));
    if (row.presence.find('\1') == std::string::npos)
        throw sdk::rejected("no field of the message matches a column of the table ", table_->sql_name);
}

void row_builder::require_version(const table_row& row) const {
    const std::size_t index = table_->version.value();
    const column& version = table_->columns[index];
    if (!row.has_value(index)) throw sdk::rejected("the message has no value for the version column ", broker::quoted(version.name));
    if (version.kind == type::text && is_json_number(row.cells[index].data))
        throw sdk::rejected("the version column ", broker::quoted(version.name),
                            " is text, in which 9 sorts after 10; give it a numeric type");
}

void row_builder::drop_field(std::string_view name) {
    if (policy_.rejects_unknown_fields)
        throw sdk::rejected("the table ", table_->sql_name, " has no column for the field ", broker::quoted(name));
    if (std::exchange(has_warned_, true)) return;
    host_.warn(sdk::join("the field ", broker::quoted(name), " is dropped because the table ", table_->sql_name,
                         " has no such column; further ones are only counted. Set extra_column to keep them, or on_unknown_field: reject"));
}

}  // namespace mqb::sqlx
