#include "writing/inference.hpp"

#include "writing/misfit.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>

namespace mqb::parquet_format {

namespace {

std::optional<column_type> type_for(const number_range& range) {
    if (range.fits_int64) return column_type{type_kind::signed_integer, 64};
    if (range.fits_uint64) return column_type{type_kind::unsigned_integer, 64};
    if (range.fits_double) return column_type{type_kind::float64};
    if (range.whole_digits + range.scale > max_precision) return std::nullopt;
    return column_type{type_kind::decimal, max_precision, static_cast<int>(range.scale)};
}

column_type first_type(sdk::json_kind kind, int depth) {
    const bool may_nest = depth < max_field_depth;
    switch (kind) {
        case sdk::json_kind::boolean: return {type_kind::boolean};
        case sdk::json_kind::number: return {type_kind::signed_integer, 64};
        case sdk::json_kind::text: return {type_kind::string};
        case sdk::json_kind::array: return {may_nest ? type_kind::list : type_kind::json};
        case sdk::json_kind::object: return {may_nest ? type_kind::object : type_kind::json};
        default: return {};
    }
}

void widen_number(field& column, const number_range& range) {
    const bool is_provisional_number = column.origin == type_origin::provisional && type_for(column.range) == column.type;
    if (!is_provisional_number) return;
    const std::optional<column_type> type = type_for(range);
    if (!type) return;
    column.range = range;
    column.type = *type;
}

class widener {
public:
    explicit widener(const field& schema) : field_count_(count_fields(schema)) {}

    void visit(field& column, const json::node& value, int depth) {
        if (column.type.kind == type_kind::unknown && value.kind != sdk::json_kind::null) {
            column.was_written_as_null = column.origin == type_origin::written;
            column.origin = type_origin::provisional;
            column.type = first_type(value.kind, depth);
            if (column.type.kind == type_kind::list) add_child(column, "element");
        }
        if (value.kind == sdk::json_kind::number) widen_number(column, column.range.with(exact_number::parse(value.text).value()));
        if (parse_non_finite(value.text)) widen_number(column, column.range.with_non_finite());
        const bool is_struct = column.type.kind == type_kind::object && value.kind == sdk::json_kind::object;
        if (!is_struct && !column.type.is_repeated()) return;
        for (const json::node& child : value) visit(is_struct ? member(column, child.name) : column.children.back(), child, depth + 1);
    }

private:
    field& member(field& parent, std::string_view name) {
        const auto found = std::ranges::find(parent.children, name, &field::name);
        return found == parent.children.end() ? add_child(parent, name) : *found;
    }

    field& add_child(field& parent, std::string_view name) {
        constexpr std::size_t max_name_bytes = 1024;
        if (name.size() > max_name_bytes) refuse_child(parent, sdk::join("has a key of more than ", max_name_bytes, " bytes"));
        if (++field_count_ > max_fields) refuse_child(parent, sdk::join("would give the schema more than ", max_fields, " fields"));
        return parent.children.emplace_back(field{.name = std::string(name)});
    }

    [[noreturn]] static void refuse_child(const field& parent, const std::string& problem) {
        const std::string path = parent.name.empty() ? "" : sdk::join(".", parent.name);
        throw misfit(problem + "; declare an object with varying keys as json or a map in format_options.schema", path);
    }

    std::size_t field_count_;
};

void freeze_column(field& column, const std::string& path, frozen_columns& columns) {
    for (field& child : column.children) freeze_column(child, column.type.is_repeated() ? path + "[]" : path + "." + child.name, columns);
    if (column.origin != type_origin::provisional) return;
    column.origin = type_origin::written;
    column.was_written_as_null = false;
    if (!column.children.empty()) return;
    columns.added.push_back(path);
    if (column.type.kind != type_kind::object) return;
    column.type = {type_kind::json};
    columns.empty_objects.push_back(path);
}

}  // namespace

void widen(field& schema, const json::node& row) { widener(schema).visit(schema, row, 0); }

frozen_columns freeze(field& schema) {
    frozen_columns columns;
    for (field& column : schema.children) freeze_column(column, column.name, columns);
    return columns;
}

void inherit(field& schema, const field& earlier) {
    if (schema.type != earlier.type) return;
    for (const field& column : earlier.children) {
        const auto found = std::ranges::find(schema.children, column.name, &field::name);
        if (found == schema.children.end())
            schema.children.push_back(column);
        else if (found->origin == type_origin::provisional || found->type.kind == type_kind::unknown)
            *found = column;
        else
            inherit(*found, column);
    }
}

}  // namespace mqb::parquet_format
