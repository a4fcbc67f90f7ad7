// Upgrades the keys of a route, and the paths by which tests name its endpoints.
#include "host/config/editions/name_translator.hpp"
#include "host/config/editions/option_tree.hpp"
#include "host/tools/upgrade/edits.hpp"

#include <algorithm>

namespace mqb::host::upgrade {

namespace {

void upgrade_requirement(const edit_context& context, element& route) {
    element* const former = route.find("required_delivery");
    if (former == nullptr) return;
    former->is_removed = true;
    if (former->what == config::shape::null) return;
    const std::string guarantee = former->text;
    element* list = route.find("require");
    if (list == nullptr) {
        list = former;
        list->is_removed = false;
        list->rename("require");
    }
    if (list->what != config::shape::list) list->assign(*config::node_of_json(boost::json::array{}, {}));
    const auto same = std::ranges::find(list->children, guarantee, &element::text);
    context.changes.add(former->path, {".require[" + std::to_string(std::distance(list->children.begin(), same)) + ']'});
    if (same == list->children.end()) list->add({}).set_text(guarantee);
}

// The empty endpoint may be a named one, in this file.
void spell_out_discarding(const edit_context& context, element& route) {
    element* output = route.find("output");
    if (output == nullptr) output = &route.add("output");
    element* const named = context.draft.top().find("endpoints");
    for (std::uint32_t depth = 0; depth < config::deepest && named != nullptr && output != nullptr && output->find("ref") != nullptr;
         ++depth)
        output = named->find(output->find("ref")->text);
    if (output == nullptr || !output->members().empty()) return;
    output->add("null").what = config::shape::map;
    explain_pin(context, route, *output, "edition 2 asks for an output; this one discards the messages");
}

void pin_replay_branches(const edit_context& context, element& route) {
    element* letters = route.find("dead_letters");
    if (letters == nullptr) letters = &route.add("dead_letters");
    if (letters->what != config::shape::map) letters->start_map_in(route);
    element* pin = letters->find("replay_to");
    if (pin != nullptr && pin->what != config::shape::null) return;
    if (pin == nullptr) pin = &letters->add("replay_to");
    pin->set_text("all_branches");
    explain_pin(context, route, *pin, "a replay skips the branches that have the message");
}

void pin_send_window(const edit_context& context, element& route, std::uint32_t window) {
    element* pin = route.find("send_window");
    if (pin == nullptr) pin = &route.add("send_window");
    pin->set_text(std::to_string(window));
    explain_pin(context, route, *pin, "the window, and the duplicates of a crash, grow with the round trip");
}

}  // namespace

void respell_route_option(const edit_context& context, element* map, const std::string& path, const config::schema& schema,
                          const config::property& option) {
    element* const entry = map != nullptr ? map->find(option.name) : nullptr;
    const std::string option_path = config::joined(path, option.name);
    for (const config::property& inner : option.what.properties) respell_route_option(context, entry, option_path, option.what, inner);
    const bool has_value = entry != nullptr && entry->what == config::shape::scalar;
    const bool is_literal = has_value && !mentions_variable(entry->text);
    auto spelling = config::common_spelling(schema, option, *config::scalar_node(is_literal ? entry->text : "0", {}), 3);
    if (!spelling) return;
    if (!has_value) spelling->value.reset();
    spelling->path = option_path;
    respell(context, *spelling);
}

void upgrade_route(const edit_context& context, element& route, const config::planned_route& plan, bool is_unordered) {
    const config::schema& schema = config::route_schema();
    for (const config::property& option : schema.properties) respell_route_option(context, &route, route.path, schema, option);
    upgrade_requirement(context, route);
    if (plan.lacks_output) spell_out_discarding(context, route);
    if (plan.definition.dead_letters.replays_to_failed_branches.has_value()) pin_replay_branches(context, route);
    if (plan.has_default_growth) pin_send_window(context, route, plan.definition.send_window);
    if (!is_unordered) return;
    element* pin = route.find("ordered");
    if (pin == nullptr) pin = &route.add("ordered");
    pin->set_text("false");
    explain_pin(context, route, *pin, "the route keeps the order of the captured changes");
}

bool upgrade_test_paths(element& tests, const std::map<std::string, std::string>& route_paths, const path_changes& changes) {
    const auto members_of = [](element* map, std::string_view key) {
        element* const entry = map != nullptr ? map->find(key) : nullptr;
        return entry != nullptr ? entry->members() : std::vector<element*>{};
    };
    bool is_changed = false;
    for (element* const test : tests.members()) {
        const element* const name = test->find("route");
        const auto route = name != nullptr ? route_paths.find(name->text) : route_paths.begin();
        if (route == route_paths.end()) continue;
        const auto new_path = [&](const std::string& path) {
            const bool is_absolute = path.starts_with("endpoints.") || path.starts_with("config.");
            std::string result = changes.new_path(is_absolute ? "" : route->second, path);
            is_changed = is_changed || result != path;
            return result;
        };
        for (element* const mock : members_of(test, "mocks")) mock->rename(new_path(mock->key));
        for (element* const output : members_of(test->find("expect"), "sent")) output->rename(new_path(output->key));
        for (element* const message : members_of(test, "input"))
            if (element* const from = message->find("from"); from != nullptr && new_path(from->text) != from->text)
                from->set_text(new_path(from->text));
    }
    return is_changed;
}

}  // namespace mqb::host::upgrade
