// Applies the loader's upgrade notes to the options of components.
#include "host/config/editions/option_tree.hpp"
#include "host/tools/upgrade/edits.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>

namespace mqb::host::upgrade {

namespace {

using component_uses = std::vector<const config::component_upgrade*>;

// A named endpoint needs the pins of all its uses. Only null is valid on both sides, and right where the uses disagree.
std::vector<config::pinned_default> combined_pins(const component_uses& uses) {
    std::vector<config::pinned_default> pins;
    std::map<std::string, std::uint32_t> pinned_sides;
    std::uint32_t sides = 0;
    for (const config::component_upgrade* const use : uses) {
        sides |= use->side;
        for (const config::pinned_default& pin : use->pins) {
            pinned_sides[pin.option] |= use->side;
            const auto known = std::ranges::find(pins, pin.option, &config::pinned_default::option);
            if (known == pins.end())
                pins.push_back(pin);
            else if (known->json != pin.json)
                known->json = "null";
        }
    }
    for (config::pinned_default& pin : pins)
        if (pinned_sides[pin.option] != sides) pin.json = "null";
    return pins;
}

element& entry_in(element& map, const std::string& key) {
    element* const entry = map.find(key);
    if (entry != nullptr) return *entry;
    element& added = map.add(key);
    added.is_omitted = true;
    return added;
}

// The map that receives the pins. It is created if the component has no options, or a scalar in their place.
element& options_of(const edit_context& context, element& written, const config::component_upgrade& component) {
    element* parent = &context.draft.parent_of(written);
    element* options = &written;
    if (written.key != component.type && (written.key == "custom" || written.key == "handler")) {
        parent = &written;
        options = &entry_in(written, "config");
    }
    if (options->what == config::shape::null) options->start_map_in(*parent);
    if (options->what == config::shape::map) return *options;
    if (component.shorthand.empty())
        throw refusal(context.draft.place_of(written) + ": needs further options in edition 2; write it as a map, and upgrade again");
    context.changes.add(options->path, {'.' + options->key + '.' + component.shorthand});
    options->nest_value(component.shorthand, *parent);
    return *options;
}

// Returns null if the file sets the option.
element* add_pin(element& map, std::string_view dotted, const std::string& json) {
    const std::size_t dot = dotted.find('.');
    element& entry = entry_in(map, std::string{dotted.substr(0, dot)});
    if (dot != std::string_view::npos) {
        if (entry.what == config::shape::null) entry.start_map_in(map);
        return entry.what == config::shape::map ? add_pin(entry, dotted.substr(dot + 1), json) : nullptr;
    }
    if (entry.what != config::shape::null) return nullptr;
    entry.assign(*config::node_of_json(boost::json::parse(json), {}));
    entry.component = map.component;
    return &entry;
}

void add_pins(const edit_context& context, element& written, const component_uses& uses) {
    written.component = uses.front()->type;
    for (const config::pinned_default& pin : combined_pins(uses)) {
        element& options = options_of(context, written, *uses.front());
        if (element* const added = add_pin(options, pin.option, pin.json)) explain_pin(context, written, *added, pin.effect);
    }
}

}  // namespace

void explain_pin(const edit_context& context, const element& owner, element& pin, const std::string& effect) {
    pin.note = "without this, " + (effect.empty() ? "the default of edition 2 applies" : effect);
    std::ranges::replace(pin.note, '\n', ' ');
    if (context.draft.is_json()) context.remarks.push_back(context.draft.place_of(owner) + ": gets \"" + pin.key + "\"; " + pin.note);
}

void respell(const edit_context& context, const config::respelled_option& option) {
    context.changes.add(option.path, {option.key.empty() ? "" : '.' + option.key, option.unit});
    element* const entry = context.draft.at(option.path);
    if (entry == nullptr) return;
    entry->is_removed = option.key.empty();
    entry->rename(option.key);
    if (!option.value) return;
    if (!mentions_variable(entry->text)) return entry->set_text(*option.value);
    if (option.unit.empty())
        throw refusal(context.draft.place_of(*entry) + ": comes from a variable, and edition 2 spells its value differently under \"" +
                      option.key + "\"; write the value in the file, upgrade, and then move the new value to the variable");
    entry->set_text(entry->text + option.unit);
}

void upgrade_components(const edit_context& context, const std::vector<config::component_upgrade>& components) {
    std::map<std::string, component_uses> uses_by_path;
    std::set<std::string> respelled;
    for (const config::component_upgrade& component : components) {
        if (context.draft.at(component.path) == nullptr) continue;
        uses_by_path[component.path].push_back(&component);
        for (const config::respelled_option& option : component.options) {
            const bool is_in_file = option.at.line != 0;
            if (is_in_file && respelled.insert(option.path).second) respell(context, option);
        }
    }
    for (const auto& [path, uses] : uses_by_path) add_pins(context, *context.draft.at(path), uses);
}

}  // namespace mqb::host::upgrade
