#include "host/server/plans/route_naming.hpp"

#include "core/text/readable.hpp"
#include "host/config/shared_positions.hpp"
#include "host/server/plans/position_record.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/services/state_flags.hpp"
#include "host/state/state_directory.hpp"

#include <algorithm>
#include <set>

namespace mqb::host {

namespace {

constexpr const char* generic_name = "route";

// The route of `transfer` is called "copy", and a file must not share its dead letters.
std::string name_of(const std::filesystem::path& file) {
    return file.stem() == "copy" ? generic_name : core::readable(file.stem().string());
}

// A shell passes standard input as a pipe or as a regular file, for a here-document even depending on its size.
bool is_stream(const std::string& file) {
    std::error_code ignored;
    return file == "/dev/stdin" || file.starts_with("/dev/fd/") || std::filesystem::is_other(file, ignored);
}

// Servers and other hosts know these routes by their names, and there the file can be called differently.
bool shares_its_name(const config::route_shape& route, const config::settings& settings) {
    config::findings reported_later;
    const bool has_state_server = state_flags::of_process().applied_to(settings.state, reported_later).value != nullptr;
    return has_state_server || route.options.exclusive || route.definition.requires_exactly_once;
}

// Whether the state that the directory has under `generic_name` is that of the route in `file`. Only the file's name is compared,
// because each version of a deployment can have its own directory. The position guard refuses a namesake that reads the same source.
bool owns_state(const std::string& file, const state::state_directory& directory) {
    const core::result<position_record> read = read_position_record(directory.readers_file());
    const position_record record = read ? *read : position_record{};
    if (const auto positions = record.find(generic_name); positions != record.end() && !positions->second.empty()) {
        const auto name_in_directory = [](const recorded_position& old) { return std::filesystem::path{old.file}.filename(); };
        return std::ranges::contains(positions->second, std::filesystem::path{file}.filename(), name_in_directory);
    }
    // Earlier releases recorded a route's file only with a position, if at all.
    const auto has_run = [&](const std::string& route) {
        std::error_code ignored;
        return record.contains(route) || std::filesystem::exists(directory.instance_path(route, "").parent_path(), ignored);
    };
    return has_run(generic_name) && !has_run(name_of(file));
}

bool has_outside_position(const config::planned_route& route) {
    return route.has_mirror_output || std::ranges::any_of(route.positions, [](const config::reader_position& reader) {
               return reader.is_default && !reader.name.empty() && !config::is_local(reader);
           });
}

}  // namespace

void name_after_files(config::route_set& set, const std::string& state_option) {
    for (config::route_file& file : set.files)
        for (config::route_shape& route : file.routes) {
            if (route.is_named) continue;
            const config::settings settings = set.all_settings();
            if (is_stream(file.name) || shares_its_name(route, settings)) continue;
            const auto place = find_state_directory(state_option, settings.state_dir);
            if (place && owns_state(file.name, state::state_directory::named(*place))) continue;
            route.definition.name = name_of(file.name);
        }
}

void keep_names_of_outside_positions(config::route_set& set, const config::known_types& types, config::findings& found) {
    const auto is_renamed = [](const config::route_shape& route) { return !route.is_named && route.definition.name != generic_name; };
    const auto has_route = [&](const auto& is_wanted) {
        return std::ranges::any_of(set.files, [&](const config::route_file& file) { return std::ranges::any_of(file.routes, is_wanted); });
    };
    if (!has_route(is_renamed)) return;
    config::findings reported_later = found;
    std::vector<std::string> secrets;
    std::set<std::string> affected;
    for (const config::planned_route& route : config::plan_routes(set, types, reported_later, secrets))
        if (has_outside_position(route)) affected.insert(route.definition.name);
    for (config::route_file& file : set.files)
        for (config::route_shape& route : file.routes) {
            if (!is_renamed(route) || !affected.contains(route.definition.name)) continue;
            if (has_route([](const config::route_shape& other) { return other.definition.name == generic_name; }))
                found.error({.source = found.source(file.name)}, "",
                            R"(saves its position under the name "route", which another route has; put it under "routes" with a name)");
            else
                route.definition.name = generic_name;
        }
}

}  // namespace mqb::host
