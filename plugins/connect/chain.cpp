#include "chain.hpp"

namespace mqb::connect {

namespace {

std::string property_text(std::string_view name, const json_value& value) {
    if (value.is(json_kind::boolean)) return value.boolean ? "true" : "false";
    if (value.is(json_kind::text) || value.is(json_kind::number)) return value.text;
    if (!value.is(json_kind::array)) throw setting_error(name, "must be a string, a number, a boolean or a list");
    std::string list;
    for (const json_value& item : value.items) list += sdk::join(list.empty() ? "" : ",", property_text(name, item));
    return list;
}

step configured_step(const json_value* entry, const std::string& place, bool is_predicate) try {
    if (!entry) return {};
    setting_map values;
    for (const auto& [name, value] : entry->members)
        if (is_predicate || (name != "when" && name != "unless")) values[name] = property_text(name, value);
    settings properties(std::move(values));
    step result = is_predicate ? make_predicate(properties) : make_transform(properties);
    if (const auto unread = properties.unread(); !unread.empty())
        throw setting_error(unread.front(), "is not a supported property of " + properties.required("type"));
    return result;
} catch (const setting_error& error) { throw sdk::bad_config(place, ": ", error.key, ' ', error.what()); }

bool can_redefine_fields(const json_value& entry) {
    const std::string& type = entry.find("type")->text;
    if (!type.ends_with("$Value")) return false;
    return type.ends_with("Cast$Value") || type.ends_with("TimestampConverter$Value") || entry.find("renames") != nullptr;
}

}  // namespace

chain::chain(const std::vector<json_value>& entries) {
    for (const json_value& entry : entries) {
        const std::string place = sdk::join("transforms[", stages_.size(), ']');
        stage& added = stages_.emplace_back();
        added.transform = configured_step(&entry, place, false);
        added.when = configured_step(entry.find("when"), place + ".when", true);
        added.unless = configured_step(entry.find("unless"), place + ".unless", true);
        added.name = sdk::join(place, " (", property_text("type", *entry.find("type")), ')');
        if ((added.transform.uses & access::value) != 0) changes_value_ = true;
        if (entry.find("type")->text.ends_with("$Key")) edits_key_ = true;
        if (can_redefine_fields(entry)) redefines_fields_ = true;
        uses_ |= added.transform.uses | added.when.uses | added.unless.uses;
    }
}

bool chain::apply(record& item) const {
    for (const stage& current : stages_) {
        if (current.when.apply && !current.when.apply(item)) continue;
        if (current.unless.apply && current.unless.apply(item)) continue;
        try {
            if (!current.transform.apply(item)) return false;
        } catch (const sdk::failure& failure) { throw sdk::rejected(current.name, ": ", failure.what()); }
    }
    return true;
}

}  // namespace mqb::connect
