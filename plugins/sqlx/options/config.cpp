#include "config.hpp"

#include "dialects/dialects.hpp"
#include "sql/query_template.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sqlx {

std::vector<std::string> config::key_columns() const {
    if (!key) return {};
    if (!key->is(sdk::json_kind::array)) return broker::split(key->text, ',');
    std::vector<std::string> names;
    names.reserve(key->items.size());
    for (const sdk::json_value& item : key->items) names.push_back(item.text);
    return names;
}

bool config::allows(std::string_view change) const {
    return auto_create_table && (!table_changes || std::ranges::count(table_changes.value(), change) != 0);
}

query_template config::query() const {
    const bool looks_up = !lookup_query.text.empty();
    return {looks_up ? "lookup_query" : "insert_query", (looks_up ? lookup_query : insert_query).text, dialect_of(url), table};
}

}  // namespace mqb::sqlx
