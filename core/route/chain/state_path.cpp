#include "core/route/chain/state_path.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

namespace mqb::core {

namespace {

struct list_entry {
    std::string_view path;
    std::string_view owner;  // the endpoint at which the list is written; a `ref` joins the lists of several
    bool is_step = false;
};

// Leaves out the middlewares that the host adds: they have no index, or share the path of the entry that they belong to.
std::vector<list_entry> written_entries(const endpoint_definition& endpoint) {
    std::vector<list_entry> entries;
    for (const middleware_definition& middleware : endpoint.middlewares) {
        const std::string_view path = middleware.path;
        const bool is_repeated = !entries.empty() && entries.back().path == path;
        if (is_repeated || !path.ends_with(']')) continue;
        const std::size_t dot = path.rfind('.');
        const std::string_view owner = dot == path.npos ? std::string_view{endpoint.path} : path.substr(0, dot);
        entries.push_back({path, owner, path.substr(dot + 1).starts_with("steps[")});
    }
    return entries;
}

// Inner lists come first, while the path still starts with the outer entries as they are written.
void rewrite_steps(const endpoint_definition& endpoint, std::string& path) {
    for (const nested_definition& nested : endpoint.nested) rewrite_steps(nested.endpoint, path);
    for (const middleware_definition& middleware : endpoint.middlewares)
        for (const nested_definition& nested : middleware.nested) rewrite_steps(nested.endpoint, path);

    const std::vector<list_entry> entries = written_entries(endpoint);
    const auto step = std::ranges::find_if(entries, [&](const list_entry& entry) { return path.starts_with(entry.path); });
    if (step == entries.end()) return;
    const auto is_numbered_already = [&](const list_entry& entry) { return entry.owner == step->owner && !entry.is_step; };
    if (std::ranges::any_of(entries, is_numbered_already)) return;
    const auto index = std::ranges::count(entries.begin(), step, step->owner, &list_entry::owner);
    path = std::string{step->owner} + ".middlewares[" + std::to_string(index) + ']' + path.substr(step->path.size());
}

}  // namespace

std::string state_path(const route_definition& route, std::string path) {
    if (path.find("steps[") == path.npos) return path;
    rewrite_steps(route.input, path);
    rewrite_steps(route.output, path);
    if (route.dead_letters.endpoint) rewrite_steps(*route.dead_letters.endpoint, path);
    return path;
}

}  // namespace mqb::core
