#include "config.hpp"

#include "dialects/dialects.hpp"
#include "sql/query_template.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sqlx {

config config::for_side(std::uint32_t side) const {
    config result = *this;
    const bool encodes_rows = side == MQB_SIDE_CONSUMER ? !connect_record : !lookup_query.text.empty();
    if (!encodes_rows) result.bits = bit_format::base64;
    return result;
}

std::vector<std::string> config::key_columns() const {
    if (!key) return {};
    if (!key->is(sdk::json_kind::array)) return broker::split(key->text, ',');
    std::vector<std::string> names;
    names.reserve(key->items.size());
    for (const sdk::json_value& item : key->items) names.push_back(item.text);
    return names;
}

write_policy config::policy() const {
    const auto allows = [&](std::string_view change) {
        return create && (!table_changes || std::ranges::count(table_changes.value(), change) != 0);
    };
    write_policy result;
    if (on_delete.text == "delete") result.deletes = delete_policy::apply;
    if (on_delete.text == "ignore") result.deletes = delete_policy::ignore;
    if (on_truncate.text.empty() ? mirror : on_truncate.text == "delete") result.truncates = truncate_policy::apply;
    if (on_truncate.text == "ignore") result.truncates = truncate_policy::ignore;
    result.removed_fields = on_removed_field;
    if (!on_removed_field && (create || mirror || !fields.empty())) result.removed_fields = removed_field_policy::clear;
    result.rejects_unknown_fields = on_unknown_field.text.empty() ? mirror || !extra_column : on_unknown_field.text == "reject";
    result.creates_tables = allows("create");
    result.adds_columns = allows("add_columns");
    result.widens_columns = allows("widen");
    return result;
}

query_template config::query() const {
    const bool looks_up = !lookup_query.text.empty();
    return {looks_up ? "lookup_query" : "insert_query", (looks_up ? lookup_query : insert_query).text, dialect_of(url), table};
}

}  // namespace mqb::sqlx
