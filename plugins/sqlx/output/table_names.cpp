#include "table_names.hpp"

namespace mqb::sqlx {

namespace {

bool is_hyphenated_name(std::string name) {
    std::ranges::replace(name, '-', '_');
    return is_table_name(name);
}

}  // namespace

// The name of a captured table may have any characters, so only a dot before it ends a schema.
const std::string& table_names::of(const outgoing& item) {
    constexpr std::size_t none = std::string::npos;
    const std::string& name = template_.of(item.message);
    std::size_t captured_at = none;
    if (!item.change.table.empty()) captured_at = std::min(name.rfind(item.change.table), name.rfind(item.source_table()));
    const std::size_t dot = std::string_view(name).substr(0, captured_at).find('.');
    const table_id table{dot == none ? "" : name.substr(0, dot), name.substr(dot + 1)};

    const std::string folded = lower_case(table.name);
    const bool is_captured = captured_at != none;
    const bool is_plain = (config_.quote_table ? is_hyphenated_name(name) : is_table_name(name)) && table.name.find('.') == none;
    const bool is_reserved = folded.starts_with("mqb_") || folded.starts_with("sqlite_") || (folded.starts_with("pg_") && !is_captured);
    if (is_reserved || !(is_plain || is_captured)) template_.reject("is not a valid table name, or is reserved");
    const std::size_t max_bytes = language_.traits.max_name_bytes;
    if (std::max(table.name.size(), table.schema.size()) > max_bytes) template_.reject(sdk::join("has more than ", max_bytes, " bytes"));
    if (dot != none) check_schema(table.schema, name);
    if (is_plain && !config_.quote_table) return name;
    quoted_ = table.text();
    return quoted_;
}

void table_names::check_schema(const std::string& schema, const std::string& name) {
    if (language_.is_system_schema(lower_case(schema))) template_.reject("is in a system schema");
    if (config_.schemas) {
        if (std::ranges::count(config_.schemas.value(), schema) == 0)
            template_.reject("is in a schema that the option `schemas` does not list");
    } else if (!std::exchange(has_warned_of_schema_, true)) {
        host_.warn(sdk::join("the template of `table` gave ", broker::quoted(name),
                             ", which names a schema; set `schemas` to those that messages may write to"));
    }
}

}  // namespace mqb::sqlx
