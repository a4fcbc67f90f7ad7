#include "host/config/surface/retired_names.hpp"

#include "core/text/lenient_json.hpp"
#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>

#include <algorithm>

namespace mqb::config {

extern const std::string_view retired_names_json;

namespace {

const boost::json::value& retired_table() {
    static const boost::json::value table = boost::json::parse(retired_names_json);
    return table;
}

bool concerns_type(const boost::json::value& row, const std::string& type) {
    const auto is_type = [&](const boost::json::value& name) { return name.as_string() == type; };
    const boost::json::value& aliases = retired_table().at("aliases");
    return std::ranges::any_of(core::lenient::items(row, "types"), [&](const boost::json::value& name) {
        return is_type(name) || std::ranges::any_of(core::lenient::items(aliases, name.as_string()), is_type);
    });
}

// Beside one of the options in "unless", a null has always meant none.
bool is_exempt(const boost::json::value& row, const node& siblings) {
    return std::ranges::any_of(core::lenient::items(row, "unless"), [&](const boost::json::value& name) {
        const entry* const sibling = siblings.find(name.as_string());
        return sibling && sibling->value->what != shape::null;
    });
}

// 0 unless the name ends with a unit of time.
std::int64_t unit_in_name(std::string_view name) {
    if (name.ends_with("_ms")) return 1;
    return name.ends_with("_seconds") || name.ends_with("_secs") ? 1000 : 0;
}

retirement renaming(const entry& given, const property& option, const std::string& name, node_ptr value) {
    const bool shows_value = value->what == shape::scalar && !value->is_secret && !option.what.is_secret;
    const bool needs_list = shows_value && option.what.types == is_array;
    const std::string spelling = needs_list ? name + ": [" + value->text + ']' : shows_value ? name + ": " + value->text : name;
    if (needs_list) value = node_of_json(boost::json::array{value->text}, value->at);
    const std::string subject = name == given.key ? "has a retired value" : "is a retired name";
    return {subject + "; write \"" + spelling + '"', entry{name, given.at, std::move(value)}};
}

node_ptr as_duration(const node_ptr& value, std::int64_t unit_ms) {
    const auto count = base::parse_integer<std::int32_t>(value->text);
    if (count) return scalar_node(duration_spelling(*count * unit_ms), value->at);
    return is_json_number(value->text) ? scalar_node(value->text + (unit_ms == 1 ? "ms" : "s"), value->at) : value;
}

// Null if the row is for other values.
node_ptr converted_value(const boost::json::value& row, const entry& given, const schema& option) {
    const node_ptr& value = given.value;
    if (value->text.find(core::lenient::text(row, "if_contains")) == std::string::npos) return nullptr;
    if (option.duration_step_ms != 0) return as_duration(value, core::lenient::text(row, "unit") == "s" ? 1000 : 1);
    if (!row.get_object().contains("values")) return value;
    const std::optional<bool> flag = read_bool(value->text);
    const boost::json::value* const mapped = row.at("values").as_object().if_contains(flag ? (*flag ? "true" : "false") : value->text);
    return mapped ? node_of_json(*mapped, value->at) : nullptr;
}

std::optional<retirement> apply_row(const boost::json::value& row, const entry& given, const schema& map, const option_owner& owner,
                                    std::uint32_t side) {
    const property* current = map.find(given.key);
    if (current && (current->what.sides & side) == 0) current = nullptr;  // a name can be retired on one side only
    if (std::string text = core::lenient::text(row, "null"); !text.empty()) {
        if (given.value->what != shape::null || given.value->is_omitted) return std::nullopt;
        constexpr std::string_view token = "{route}";
        for (std::size_t at = text.find(token); at != std::string::npos; at = text.find(token, at + owner.route.size()))
            text.replace(at, token.size(), owner.route);
        std::optional<entry> stand_in;
        if (current) stand_in = given;  // a rule that asks for the option accepts a null
        if (current && current->is_required) stand_in = entry{given.key, given.at, scalar_node(owner.route, given.at)};
        return retirement{"null no longer selects the earlier default; " + text, std::move(stand_in)};
    }
    if (const std::string advice = core::lenient::text(row, "advice"); !advice.empty()) {
        if (current) return std::nullopt;
        return retirement{"is a retired option; " + advice};
    }
    const std::string name = core::lenient::text(row, "write");
    const property* const option = map.find(name);
    if (!option) return std::nullopt;
    if (current) {
        const std::string& text = given.value->text;
        const bool is_valid = current->what.choices.empty() || std::ranges::count(current->what.choices, text) != 0;
        if (is_valid || !row.get_object().contains("values")) return std::nullopt;
    }
    node_ptr value = converted_value(row, given, option->what);
    if (!value) return std::nullopt;
    if (current && current->what.names_format && owner.is_plugin_format && owner.is_plugin_format(given.value->text)) return std::nullopt;
    retirement result = renaming(given, *option, name, std::move(value));
    if (const std::string hint = core::lenient::text(row, "hint"); !hint.empty()) result.text += "; " + hint;
    return result;
}

// NAME_ms has become the duration NAME in every component.
std::optional<retirement> unit_retirement(const entry& given, const schema& map) {
    const std::int64_t unit_ms = unit_in_name(given.key);
    if (unit_ms == 0 || map.find(given.key)) return std::nullopt;
    const std::string name = given.key.substr(0, given.key.rfind('_'));
    const property* const option = map.find(name);
    if (!option || option->what.duration_step_ms == 0) return std::nullopt;
    return renaming(given, *option, name, as_duration(given.value, unit_ms));
}

}  // namespace

std::optional<retirement> retirement_of(const entry& given, const schema& map, const std::string& parents, const option_owner& owner,
                                        const node* siblings, std::uint32_t side) {
    if (map.takes_others && !map.find(given.key)) return std::nullopt;
    for (const boost::json::value& row : core::lenient::items(retired_table().at("options"), parents + given.key)) {
        if (!concerns_type(row, owner.type) || (siblings && is_exempt(row, *siblings))) continue;
        if (std::optional<retirement> found = apply_row(row, given, map, owner, side)) return found;
    }
    return unit_retirement(given, map);
}

}  // namespace mqb::config
