#include "surface.hpp"

#include "schema.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <string_view>

namespace mqb::conformance {

namespace {

namespace json = boost::json;

constexpr std::int64_t short_lease_ms = 2000;

std::string text_member(const json::object& object, std::string_view key) {
    const json::value* const member = object.if_contains(key);
    return member != nullptr && member->is_string() ? std::string{member->get_string()} : std::string{};
}

// 0 if there is none.
std::int64_t integer_member(const json::object& object, std::string_view key) {
    const json::value* const member = object.if_contains(key);
    boost::system::error_code no_integer;
    return member != nullptr ? member->to_number<std::int64_t>(no_integer) : 0;
}

json::object object_member(const json::object& object, std::string_view key) {
    const json::value* const member = object.if_contains(key);
    return member != nullptr && member->is_object() ? member->get_object() : json::object{};
}

json::object surface_table(const mqb_plugin* plugin) {
    const auto table = as_known(plugin).table;
    if (table == nullptr) return {};
    constexpr std::string_view id = "mqb.surface";
    const auto* const text = static_cast<const char*>(enter("table", [&] { return table({id.data(), id.size()}); }));
    // A plugin with one table of another kind may return that for any id.
    if (text == nullptr || *text != '{') return {};
    boost::system::error_code invalid;
    const json::value surfaces = json::parse(text, invalid);
    return invalid ? json::object{} : surfaces.get_object();
}

}  // namespace

json::object surface_of(const mqb_plugin* plugin, const std::string& factory, const json::object& schema) {
    json::object surface = object_member(surface_table(plugin), factory);
    return surface.empty() ? object_member(schema, "x-mqb-surface") : surface;
}

void fill_route_names(const json::object& surface, const json::object& schema, json::object& config, std::string_view side) {
    const json::value* const rules = surface.if_contains("rules");
    if (rules == nullptr || !rules->is_array()) return;
    for (const json::value& item : rules->get_array()) {
        const json::object* const rule = item.if_object();
        if (rule == nullptr || rule->contains("when") || rule->contains("side")) continue;
        const std::string option = text_member(*rule, "option");
        const std::string expression = text_member(*rule, "expression");
        const json::object property = object_member(object_member(schema, "properties"), option);
        const bool is_route_name = expression == "route.name" || expression == "place.reader";
        if (is_route_name && !property.empty() && has_side(property, side)) config.emplace(option, "${TOPIC}");
    }
}

json::object short_lease_of(const json::object& surface, const json::object& schema, const json::object& config) {
    const std::string option = text_member(surface, "redelivery_option");
    const json::object property = object_member(object_member(schema, "properties"), option);
    const std::int64_t lease = std::max(short_lease_ms, integer_member(property, "minimum"));
    if (!property.contains("x-mqb-duration") || integer_member(config, option) <= lease) return {};
    return {{option, lease}};
}

}  // namespace mqb::conformance
