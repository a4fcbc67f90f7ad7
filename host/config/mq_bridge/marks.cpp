#include "host/config/mq_bridge/marks.hpp"

#include <algorithm>

namespace mqb::config::mq_bridge {

namespace {

// A user's own data, such as a field of a schema, can have that key too, but hardly with a list of steps beside one other key.
bool is_endpoint_with_middlewares(const node& map) {
    const entry* const list = map.find("middlewares");
    if (!list || map.entries.size() > 2 || list->value->what == shape::scalar) return false;
    const auto is_step = [](const node_ptr& item) { return item->what == shape::map; };
    const auto is_numbered = [](const entry& item) { return item.key.find_first_not_of("0123456789") == std::string::npos; };
    return std::ranges::all_of(list->value->items, is_step) && std::ranges::all_of(list->value->entries, is_numbered);
}

bool contains_middlewares(const node& value) {
    return is_endpoint_with_middlewares(value) ||
           std::ranges::any_of(value.items, [](const node_ptr& item) { return contains_middlewares(*item); }) ||
           std::ranges::any_of(value.entries, [](const entry& member) { return contains_middlewares(*member.value); });
}

bool route_has_middlewares(const node& route) {
    const auto has_them = [](const entry& key) { return (key.key == "input" || key.key == "output") && contains_middlewares(*key.value); };
    return std::ranges::any_of(route.entries, has_them);
}

// `endpoints` and `step_lists` can define the name "input".
bool is_top_level_route(const entry& member) {
    return member.key != "endpoints" && member.key != "step_lists" && member.key != "env_vars" && member.value->find("input");
}

}  // namespace

node_ptr wrapped_content(const node& root) {
    if (root.entries.size() != 1 || root.entries.front().key != "config") return nullptr;
    const node_ptr& content = root.entries.front().value;
    const bool is_route = content->find("input") || content->find("output");
    return content->what == shape::map && !is_route ? content : nullptr;
}

std::string find_mark(const node& root) {
    if (wrapped_content(root)) return "its routes are under \"config\"";
    const entry* const routes = root.find("routes");
    const bool is_lone_route = !routes && (root.find("input") || root.find("output"));
    if (!routes && !is_lone_route) return std::ranges::any_of(root.entries, is_top_level_route) ? "its routes are at the top level" : "";
    const auto has_them = [](const entry& route) { return route_has_middlewares(*route.value); };
    const bool has_middlewares = is_lone_route ? route_has_middlewares(root) : std::ranges::any_of(routes->value->entries, has_them);
    return has_middlewares ? "it has the key \"middlewares\"" : "";
}

}  // namespace mqb::config::mq_bridge
