#include "host/tools/state/workspace.hpp"

#include "host/server/exit_code.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/tools/common/terminal.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>

#include <iostream>

namespace mqb::host::state_tools {

std::vector<std::filesystem::path> files_below(const std::filesystem::path& folder) {
    std::vector<std::filesystem::path> files;
    if (!std::filesystem::is_directory(folder)) return files;
    for (const auto& file : std::filesystem::recursive_directory_iterator{folder})
        if (file.is_regular_file()) files.push_back(file.path());
    return files;
}

std::vector<std::filesystem::path> files_of_option(const std::filesystem::path& path) {
    std::vector<std::filesystem::path> files;
    if (std::filesystem::is_regular_file(path)) files.push_back(path);
    if (!std::filesystem::is_directory(path)) return files;
    for (const auto& file : std::filesystem::directory_iterator{path}) {
        const std::string suffix = file.path().extension().string();
        if (file.is_regular_file() && (suffix == ".sqlite" || suffix == ".sqlite-wal")) files.push_back(file.path());
    }
    return files;
}

workspace::workspace(const state_tool_options& given, const loaded_routes& routes)
    : options(given), loaded(routes), secrets(routes.secrets),
      server(routes.helpers.server), local{std::filesystem::absolute(find_state_directory(given.state_dir, routes.set.state_dir).value())},
      active{local.directory, server}, store_host("state", [](std::string_view, std::string_view) { return std::string{}; }) {
    for (const config::planned_route& route : loaded.routes)
        if (!route.broken.empty()) throw checkpoint_error(fmt::format("{}: its state is unknown: {}", route.definition.name, route.broken));
    if (std::filesystem::exists(local.directory)) directory_ = state::state_directory::visit(local.directory).value();
}

std::string workspace::try_lock() {
    auto locked = state::state_directory::open(local.directory);
    if (!locked) return locked.error().text;
    directory_ = std::move(*locked);
    return {};
}

void workspace::lock() {
    if (const std::string problem = try_lock(); !problem.empty()) throw checkpoint_error(problem);
    if (!server) return;
    const auto hosts = running_hosts(*server).value();
    if (hosts.empty()) return;
    throw checkpoint_error(fmt::format(R"(the host "{}" is running, or was killed moments ago; stop all hosts of the deployment "{}")",
                                       hosts.front().name, server->deployment()));
}

void workspace::require_directory() const {
    if (!directory_) throw checkpoint_error(local.directory.string() + " does not exist; pass the host's --state-dir", exit_bad_input);
}

std::string workspace::unfinished() const {
    const std::string command = local.read(unfinished_note);
    return command.empty() ? active.read(unfinished_note) : command;
}

void workspace::require_finished() const {
    const std::string command = unfinished();
    if (!command.empty()) throw checkpoint_error(fmt::format("`mqbridge state {}` has not finished; run it again first", command));
}

void workspace::begin_change(const std::string& command) const {
    local.write(unfinished_note, command);
    if (!server) return;
    active.write(unfinished_note, command);
    // A frozen host is no longer listed as running.
    for (const config::planned_route& route : loaded.routes)
        if (route.is_exclusive) server->raise_fence(route.definition.name, [] { return true; }).value();
}

void workspace::end_change() const {
    if (server) active.write(unfinished_note, "");
    local.write(unfinished_note, "");
}

const config::planned_route* workspace::find_route(const std::string& name) const {
    for (const config::planned_route& route : loaded.routes)
        if (route.definition.name == name) return &route;
    return nullptr;
}

std::map<std::string, const config::state_item*> workspace::stores() const {
    std::map<std::string, const config::state_item*> items;
    for (const config::planned_route& route : loaded.routes)
        for (const config::state_item& item : route.inventory)
            if (item.kind == config::state_kind::store) items.emplace(item.server_table, &item);
    return items;
}

state::route_origins workspace::origins() const {
    state::route_origins origins{*directory_};
    origins.read_server(server).value();
    return origins;
}

std::filesystem::path workspace::folder_of(const std::string& route) const { return directory_->instance_path(route, "").parent_path(); }

std::map<std::string, std::filesystem::path> workspace::route_folders() const {
    std::map<std::string, std::filesystem::path> folders;
    const std::filesystem::path instances = local.directory / "instances";
    if (!directory_ || !std::filesystem::exists(instances)) return folders;
    std::map<std::filesystem::path, std::string> names;  // a long name cannot be decoded from its folder's
    for (const config::planned_route& route : loaded.routes) names[folder_of(route.definition.name)] = route.definition.name;
    for (const auto& folder : std::filesystem::directory_iterator{instances}) {
        names.try_emplace(folder.path(), base::percent_decoded(folder.path().filename().string()));
        if (!files_below(folder.path()).empty()) folders[names.at(folder.path())] = folder.path();
    }
    return folders;
}

void workspace::print(const std::string& text) const { std::cout << harmless(secrets.clean(text)) << '\n'; }

void workspace::warn(const std::string& text) const { std::cerr << "warning: " << harmless(secrets.clean(text)) << '\n'; }

}  // namespace mqb::host::state_tools
