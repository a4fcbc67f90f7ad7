#include "writing/inference.hpp"

#include "writing/misfit.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>

namespace mqb::parquet_format {

namespace {

std::optional<value_type> type_for(const number_range& range) {
    if (range.fits_int64) return value_type{type_kind::signed_integer, 64};
    if (range.fits_uint64) return value_type{type_kind::unsigned_integer, 64};
    if (range.fits_double) return value_type{type_kind::floating, 64};
    if (range.whole_digits + range.scale > max_precision) return std::nullopt;
    return value_type{type_kind::decimal, max_precision, static_cast<int>(range.scale)};
}

value_type first_type(sdk::json_kind kind, int depth) {
    const bool may_nest = depth < types::max_depth;
    switch (kind) {
        case sdk::json_kind::boolean: return {type_kind::boolean};
        case sdk::json_kind::number: return {type_kind::signed_integer, 64};
        case sdk::json_kind::text: return {type_kind::string};
        case sdk::json_kind::array: return {may_nest ? type_kind::list : type_kind::json};
        case sdk::json_kind::object: return {may_nest ? type_kind::object : type_kind::json};
        default: return {type_kind::null};
    }
}

void widen_number(field& column, const number_range& range) {
    const bool is_provisional_number = column.is_inferring() && type_for(column.range) == column.type;
    if (!is_provisional_number) return;
    const std::optional<value_type> type = type_for(range);
    if (!type) return;
    column.range = range;
    column.type = *type;
}

class widener {
public:
    widener(const field& schema, bool infers_fractions) : members_(schema), infers_fractions_(infers_fractions) {}

    void visit(field& column, const json::node& value, int depth) {
        if (column.type.kind == type_kind::null && value.kind != sdk::json_kind::null) {
            give_first_type(column, first_type(value.kind, depth));
            if (column.type.kind == type_kind::list) members_.find_or_add(column, "element");
            if (infers_fractions_) widen_number(column, {.fits_int64 = false, .fits_uint64 = false});
        }
        if (value.kind == sdk::json_kind::number) widen_number(column, column.range.with(exact_number::parse(value.text).value()));
        if (parse_non_finite(value.text)) widen_number(column, column.range.with_non_finite());
        const bool is_struct = column.type.kind == type_kind::object && value.kind == sdk::json_kind::object;
        if (!is_struct && !column.type.is_repeated()) return;
        for (const json::node& child : value)
            visit(is_struct ? members_.find_or_add(column, child.name) : column.children.back(), child, depth + 1);
    }

private:
    member_adder members_;
    bool infers_fractions_;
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

[[noreturn]] void refuse_child(const field& parent, const std::string& problem) {
    const std::string path = parent.name.empty() ? "" : sdk::join(".", parent.name);
    throw misfit(problem + "; declare an object with varying keys as json or a map in format_options.schema", path);
}

}  // namespace

field& member_adder::find_or_add(field& parent, std::string_view name) {
    constexpr std::size_t max_name_bytes = 1024;
    const auto found = std::ranges::find(parent.children, name, &field::name);
    if (found != parent.children.end()) return *found;
    if (name.size() > max_name_bytes) refuse_child(parent, sdk::join("has a key of more than ", max_name_bytes, " bytes"));
    if (++field_count_ > max_fields) refuse_child(parent, sdk::join("would give the schema more than ", max_fields, " fields"));
    return parent.children.emplace_back(field{.name = std::string(name)});
}

void give_first_type(field& column, const value_type& type) {
    column.was_written_as_null = column.origin == type_origin::written;
    column.origin = type_origin::provisional;
    column.type = type;
}

void widen(field& schema, const json::node& row, bool infers_fractions) { widener(schema, infers_fractions).visit(schema, row, 0); }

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
        else if (found->origin == type_origin::provisional || found->type.kind == type_kind::null)
            *found = column;
        else
            inherit(*found, column);
    }
}

}  // namespace mqb::parquet_format
