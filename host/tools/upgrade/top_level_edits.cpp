// Upgrades the settings and the layout of a file.
#include "host/config/settings.hpp"
#include "host/tools/upgrade/edits.hpp"

#include <algorithm>

namespace mqb::host::upgrade {

namespace {

// A new map in the place of `first`, which keeps its comments but leaves its blank line to the map.
element& insert_section(element& top, element& first, std::string name) {
    element& section = top.insert_before(first, std::move(name));
    section.start_map_in(top);
    if (first.written.before.starts_with("\n\n")) {
        first.written.before.erase(0, 1);
        section.written.before = '\n' + top.written.spacing;
    }
    return section;
}

// If a file has both forms, the later one wins.
void move_to_log(const edit_context& context, const std::string& former_key, const std::string& key) {
    element& top = context.draft.top();
    context.changes.add(config::joined(top.path, former_key), {".log." + key});
    element* const former = top.find(former_key);
    if (former == nullptr) return;
    element* log = top.find("log");
    if (log == nullptr) log = &insert_section(top, *former, "log");
    if (element* const rival = log->find(key)) {
        const std::vector<element*> order = top.members();
        const bool is_later = std::ranges::find(order, former) > std::ranges::find(order, log);
        const bool wins = former->what != config::shape::null && (is_later || rival->what == config::shape::null);
        (wins ? rival : former)->is_removed = true;
        if (!wins) return;
    }
    former->rename(key);
    if (log->written.form != top.written.form) former->written.form = style::generated;
    log->adopt(*former, top);
}

void upgrade_settings(const edit_context& context) {
    element& top = context.draft.top();
    const config::schema& schema = config::route_schema();
    const bool is_route = std::ranges::count(context.draft.routes(), &top) != 0;
    if (!is_route) respell_route_option(context, &top, top.path, schema, *schema.find("shutdown_timeout_ms"));
    for (const std::string& key : config::ignored_setting_names()) respell(context, {{}, config::joined(top.path, key), ""});
    move_to_log(context, "log_level", "level");
    move_to_log(context, "logger", "format");
}

void gather_routes(route_draft& draft) {
    element& top = draft.top();
    if (draft.routes().empty() || draft.routes().front() == &top || top.find("routes") != nullptr) return;
    element& routes = insert_section(top, *draft.routes().front(), "routes");
    for (element* const route : draft.routes()) routes.adopt(*route, top);
}

void remove_wrapper(route_draft& draft) {
    element& root = draft.root();
    element& wrapper = draft.top();
    if (&wrapper == &root) return;
    std::list<element> following;
    const auto next = std::next(std::ranges::find(root.children, wrapper.key, &element::key));
    following.splice(following.end(), root.children, next, root.children.end());
    while (!wrapper.children.empty()) root.adopt(wrapper.children.front(), wrapper);
    root.children.splice(root.children.end(), following);
    wrapper.is_removed = true;
}

}  // namespace

void upgrade_top_level(const edit_context& context) {
    upgrade_settings(context);
    gather_routes(context.draft);
    remove_wrapper(context.draft);
    element& root = context.draft.root();
    element* edition = root.find("edition");
    if (edition == nullptr) edition = &root.insert_before(root.children.front(), "edition");
    edition->set_text("2");
}

}  // namespace mqb::host::upgrade
