#include "host/config/surface/shown_options.hpp"

#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/name_adapter.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>

#include <algorithm>
#include <span>

namespace mqb::config {

namespace {

void show_mapped_values(const common_name& name, schema& value) {
    const bool keeps_others = name.name == name.option;
    if (keeps_others && value.choices.empty()) {
        value.types |= is_string;
        return;
    }
    if (!keeps_others) value.choices.clear();
    for (const auto& pair : name.values)
        if (std::ranges::count(value.choices, pair.first) == 0) value.choices.push_back(pair.first);
    const bool is_flag = std::ranges::all_of(value.choices, [](const std::string& choice) { return read_bool(choice).has_value(); });
    value.types = is_flag ? is_bool : is_string;
    if (is_flag) value.choices.clear();
}

void allow_list(schema& value) {
    static const auto item = read_schema(R"({"type":"string"})").value();
    value.types |= is_array;
    value.items = item;
}

void show_written_form(schema& value) {
    if (value.joins_list) allow_list(value);
    const auto milliseconds = base::parse_integer<std::int64_t>(value.standard.value_or(""));
    if (value.duration_step_ms != 0 && milliseconds) value.standard = json_string(duration_spelling(*milliseconds));
}

schema value_of_name(const common_name& name, const property* own) {
    if (name.value_schema) return *name.value_schema;
    schema value = own ? own->what : schema{};
    if (name.name != name.option) value.aliases.clear();
    if (name.unit_ms != 0 || name.to_own) value.types = is_string;
    if (name.to_own) value.choices.clear();
    if (!name.values.empty()) show_mapped_values(name, value);
    if (name.joins_list) allow_list(value);
    return value;
}

// The plugin's description would state the opposite.
bool is_negation(const common_name& name) {
    return std::ranges::count(name.values, std::pair<std::string, std::string>{"false", "true"}) != 0;
}

bool is_replaced_choice(const std::string& choice, const property& own, const schema& map, std::uint32_t side) {
    return common_spelling(map, own, *scalar_node(choice, {}), side).has_value();
}

shown_option option_of_name(const common_name& name, const schema& map) {
    const property* const own = find_dotted(map, name.option);
    shown_option option{name.name, value_of_name(name, own), own, &name};
    schema& value = option.value;
    value.sides = name.sides;
    if (!name.description.empty()) value.description = name.description;
    if (!own) return option;
    if (name.name == own->name)
        std::erase_if(value.choices, [&](const std::string& choice) { return is_replaced_choice(choice, *own, map, name.sides); });
    if (value.description.empty()) value.description = own->what.description;
    for (const std::string_view unit : {", in milliseconds", ", in seconds"})
        if (const std::size_t at = value.description.find(unit); name.unit_ms != 0 && at != std::string::npos)
            value.description.erase(at, unit.size());
    if (is_negation(name) && value.description == own->what.description) value.description.insert(0, "If false: ");
    const bool replaces_default = name.value_schema && name.name == own->name;
    if (own->what.standard && !replaces_default)
        value.standard = option.spelling_of(*node_of_json(boost::json::parse(*own->what.standard), {}));
    return option;
}

// An own name stays valid for the values that no common name expresses.
bool has_remaining_choice(const property& own, const schema& map, std::uint32_t side) {
    return std::ranges::any_of(own.what.choices, [&](const std::string& choice) { return !is_replaced_choice(choice, own, map, side); });
}

}  // namespace

std::optional<std::string> shown_option::spelling_of(const node& own_value) const {
    if (own_value.what == shape::null) return std::nullopt;
    if (!common || own_value.what != shape::scalar) return free_json(own_value);
    if (common->unit_ms != 0) {
        const auto count = base::parse_integer<std::int32_t>(own_value.text);
        return json_string(count ? duration_spelling(*count * common->unit_ms) : own_value.text + (common->unit_ms == 1 ? "ms" : "s"));
    }
    if (common->from_own) {
        const auto mapped = evaluate_on(*common->from_own, R"({"value":)" + json_string(own_value.text) + '}');
        if (mapped && !mapped->is_null()) return free_json(*node_of_json(*mapped, {}));
    }
    for (const auto& pair : common->values)
        if (pair.second == own_value.text) return free_json(*scalar_node(pair.first, {}));
    const bool is_mapped = common->from_own || !common->values.empty();
    if (is_mapped && name != common->option) return std::nullopt;
    return free_json(own_value);
}

std::vector<shown_option> shown_options(const schema& map, std::uint32_t side) {
    std::span<const common_name> names;
    if (map.appearance) names = map.appearance->names;
    std::vector<shown_option> options;
    for (const property& own : map.properties) {
        if (is_without_effect(own.what)) continue;
        std::uint32_t own_sides = own.what.sides;
        for (const common_name& name : names) {
            if (name.name == own.name) own_sides &= ~name.sides;
            if (name.option != own.name || (name.sides & side) == 0) continue;
            if (map.appearance->find(name.name, name.sides & side) == &name) options.push_back(option_of_name(name, map));
            if (name.replaces && !has_remaining_choice(own, map, side)) own_sides &= ~name.sides;
        }
        if ((own_sides & side) == 0) continue;
        options.push_back({own.name, own.what, &own});
        options.back().value.sides = own_sides;
        show_written_form(options.back().value);
    }
    for (const common_name& name : names)
        if ((name.sides & side) != 0 && !map.find(name.option)) options.push_back(option_of_name(name, map));
    return options;
}

void use_common_name(entry& option, const schema& map, std::uint32_t side) {
    const property* const own = map.find(option.key);
    if (!own) return;
    const std::optional<common_option> spelling = common_spelling(map, *own, *option.value, side);
    if (!spelling || spelling->key.empty()) return;
    option.key = spelling->key;
    if (spelling->value) option.value = scalar_node(*spelling->value, option.value->at);
}

}  // namespace mqb::config
