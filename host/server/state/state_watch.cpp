#include "host/server/state/state_watch.hpp"

#include "host/server/state/buffer_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

// Empty if the dead letters cannot be read.
std::vector<std::string> routes_with_letters(const state::letter_location& location) {
    std::vector<std::string> routes;
    auto archive = location.open();
    if (!archive) return routes;
    const auto usages = archive->usage_by_route();
    if (!usages) return routes;
    for (const state::letter_archive::usage& usage : *usages)
        if (usage.letters != 0) routes.push_back(usage.route);
    return routes;
}

// Empty if they cannot be read.
std::vector<state::waiting_usage> waiting_usages(const state::letter_location& location) {
    auto usages = state::waiting_archive{location}.usage_by_route();
    return usages ? std::move(*usages) : std::vector<state::waiting_usage>{};
}

// Why the route must not start while these messages wait. Empty if it may.
std::string_view conflict_with_waiting(const config::planned_route& route, const state::waiting_usage& usage) {
    const core::route_definition& definition = route.definition;
    if (definition.requires_exactly_once) return "an exactly-once route would not send them";
    const bool is_ordered = definition.order_by || definition.keep_order || definition.steps_keep_order;
    if (!is_ordered || !usage.next || !usage.next->order_by) return {};
    if (!route.order_by.empty() && usage.next->order_by == route.order_by) return {};
    return "they were stored under another order, so new messages would pass them";
}

}  // namespace

state_watch::state_watch(const state::state_directory& directory, core::logger& log)
    : log_(log), letters_file_(directory.letters_file()), local_{directory.path()}, shared_{directory.path(), state::process_server()} {
    try {
        read_records();
    } catch (const std::runtime_error& error) { warn(fmt::format("{}; state that has vanished is not noticed", error.what())); }
    if (!shared_.server || is_server_read_) waiting_ = waiting_usages({letters_file_, shared_.server});
}

std::set<std::string> state_watch::routes_with_waiting() const {
    std::set<std::string> routes;
    for (const state::waiting_usage& usage : waiting_) routes.insert(usage.route);
    return routes;
}

state_watch::~state_watch() {
    state_record record = current_.local;
    for (const auto& [route, path] : current_.awaited) {
        if (path_has_state(path))
            record.paths[route].insert(path);
        else if (record.has(route, path))
            record.paths[route].erase(path);
    }
    try {
        if (record != current_.local) local_.write_record(record);
    } catch (const std::runtime_error&) {}  // the next start records it
}

void state_watch::read_records() {
    refuse_unfinished(local_);
    current_.local = local_.read_record().value_or(state_record{});
    const std::string& deployment = current_.local.deployment;
    if (!shared_.server) {
        if (deployment.empty() || !refusal_.empty()) return;
        const std::string text = fmt::format(
            R"(the state of {} is on a state server, in the deployment "{}"; set "state", or run `mqbridge state move --to directory`)",
            local_.directory.string(), deployment);
        if (current_.local.is_moved)
            refusal_ = text;
        else
            warn(text);
        return;
    }
    if (!routes_with_letters({letters_file_}).empty())
        warn(letters_file_.string() + " has dead letters that the deployment does not see; run `mqbridge state move --to server`");
    if (!state::routes_with_waiting({letters_file_}).empty())
        warn(letters_file_.string() + " has waiting messages that the deployment does not send; run `mqbridge state move --to server`");
    refuse_unfinished(shared_);
    const std::optional<state_record> record = shared_.read_record();
    current_.shared = record.value_or(state_record{});
    is_server_read_ = true;
    is_server_new_ = !record;
    if (is_server_new_ && !deployment.empty() && refusal_.empty())
        warn(fmt::format(R"(the state that this host had in the deployment "{}" has vanished: "{}" on {} is new. Correct "state", or run )"
                         "`mqbridge state restore`",
                         deployment, shared_.server->deployment(), shared_.server->address()));
}

void state_watch::refuse_unfinished(const state_notes& notes) {
    const std::string command = notes.read(unfinished_note);
    if (!command.empty()) refusal_ = fmt::format("`mqbridge state {}` has not finished; wait for it, or run it again", command);
}

void state_watch::check(const loaded_routes& loaded, config::findings& found) {
    buffers_ = buffer_paths_of(loaded.routes);
    proposed_ = {current_.local, current_.shared, {}, {}};
    if (is_server_read_) proposed_.local.deployment = shared_.server->deployment();
    if (!shared_.server) proposed_.local.deployment.clear();
    for (const config::planned_route& route : loaded.routes) proposed_.routes.insert(route.definition.name);
    for (const config::planned_route& route : loaded.routes) {
        if (!route.is_enabled || !route.broken.empty()) continue;
        proposed_.local.paths.erase(route.definition.name);
        proposed_.shared.paths.erase(route.definition.name);
        for (const config::state_item& item : route.inventory)
            if (!item.local_path.empty()) check_item(route, item, found);
    }
}

// A reload must not wait for a server.
void state_watch::check_waiting(const loaded_routes& loaded, config::findings& places, config::findings& found) const {
    if (shared_.server && has_committed_) return;
    for (const state::waiting_usage& usage : shared_.server ? waiting_ : waiting_usages({letters_file_})) {
        const auto route = std::ranges::find(loaded.routes, usage.route, [](const auto& one) { return one.definition.name; });
        if (route == loaded.routes.end() || !route->is_enabled) continue;
        const std::string_view conflict = conflict_with_waiting(*route, usage);
        if (conflict.empty()) continue;
        found.error({.source = places.source(loaded.file_of_route.at(usage.route))}, usage.route,
                    fmt::format("has waiting messages ({}), and {}; run the route as it was until `mqbridge dlq waiting` lists none, "
                                "or use `mqbridge dlq give-up --route {}`",
                                usage.count, conflict, usage.route));
    }
}

void state_watch::check_item(const config::planned_route& route, const config::state_item& item, config::findings& found) {
    const std::string& name = route.definition.name;
    const std::string& path = item.local_path;
    const bool is_store = item.kind == config::state_kind::store;
    if (is_store) check_rename(name, item, found);
    if (is_store && shared_.server) {
        proposed_.shared.paths[name].insert(path);
        if (current_.local.is_unmoved(name, path))
            found.error(item.at, item.path,
                        fmt::format(R"(would abandon the local store "{}"; run `mqbridge state move --to server`, or delete it)", path));
        else if (is_server_read_ && !current_.shared.has(name, path) && path_has_state(path))
            found.warning(
                item.at, item.path,
                fmt::format(R"("{}" was moved without this route; if it has a table there, run `mqbridge state move --to server`)", path));
        return;
    }
    const bool is_present = path_has_state(path);
    if (is_present || (is_store && !route.is_exclusive)) proposed_.local.paths[name].insert(path);
    if (is_present) return;
    proposed_.awaited.emplace(name, path);
    if (current_.local.has(name, path) && !current_.awaited.contains(route_path{name, path}))
        found.warning(item.at, item.path,
                      fmt::format(R"("{}" has vanished since the last run, so the route starts without that state. Check the working )"
                                  "directory, or run `mqbridge state restore`",
                                  path));
}

void state_watch::check_rename(const std::string& route, const config::state_item& item, config::findings& found) const {
    const state_record& record = shared_.server ? current_.shared : current_.local;
    if (record.paths.contains(route) || !item.server_table.ends_with('_' + route)) return;
    if (!shared_.server && !path_has_state(item.local_path)) return;
    for (const auto& [former, paths] : record.paths) {
        if (proposed_.routes.contains(former) || !paths.contains(item.local_path)) continue;
        found.warning(item.at, item.path,
                      fmt::format(R"(starts with an empty table, and that of "{0}" has no route. If the route was renamed, stop it and )"
                                  "run `mqbridge state move --from-route {0} --to-route {1}`",
                                  former, route));
        return;
    }
}

void state_watch::commit() {
    for (const std::string& text : record_buffers(local_, buffers_)) warn(text);
    const records before = std::exchange(current_, proposed_);
    try {
        if (is_server_read_ && (is_server_new_ || current_.shared != before.shared)) write_shared_record();
        is_server_new_ = false;
        if (current_.local != before.local) local_.write_record(current_.local);
    } catch (const std::runtime_error& error) { warn(fmt::format("{}; state that vanishes is not noticed", error.what())); }
    if (current_.routes != before.routes) report_orphans();
    has_committed_ = true;
}

// A reload commits on the control thread. If its write fails, the next start repeats it.
void state_watch::write_shared_record() {
    if (!has_committed_) return shared_.write_record(current_.shared);
    upload_ = std::async(std::launch::async, [earlier = std::move(upload_), notes = shared_, record = current_.shared]() mutable {
        if (earlier.valid()) std::exchange(earlier, {}).wait();
        notes.write_record(record);
    });
}

// Dead letters get no warning, because several route files may take turns with one state directory. Waiting messages are still owed.
void state_watch::report_orphans() const {
    if (shared_.server && (!is_server_read_ || has_committed_)) return;
    for (const std::string& route : shared_.server ? routes_with_waiting() : state::routes_with_waiting({letters_file_}))
        if (!current_.routes.contains(route))
            warn(fmt::format(R"(the waiting messages of "{0}" have no route, and are not sent; if it was renamed, stop the host and run )"
                             "`mqbridge state move FILE --from-route {0} --to-route NAME`, or else see `mqbridge dlq waiting`",
                             route));
    if (log_.lowest() > core::log_level::info) return;
    for (const std::string& route : routes_with_letters({letters_file_, shared_.server}))
        if (!current_.routes.contains(route))
            log_.write(core::log_level::info, "", "",
                       fmt::format(R"(the dead letters of "{}" have no route; see `mqbridge state list`)", route));
}

void state_watch::warn(const std::string& text) const { log_.write(core::log_level::warning, "", "", text); }

}  // namespace mqb::host
