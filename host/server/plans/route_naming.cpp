#include "host/server/plans/route_naming.hpp"

#include "core/text/readable.hpp"
#include "host/server/plans/position_record.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/services/state_flags.hpp"
#include "host/state/state_directory.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

std::string name_of(const std::filesystem::path& file) { return core::readable(file.stem().string()); }

// Servers and other hosts know these routes by their names, and there the file can be called differently.
bool shares_its_name(const config::route_shape& route, const config::settings& settings) {
    config::findings reported_later;
    const bool has_state_server = state_flags::of_process().applied_to(settings.state, reported_later).value != nullptr;
    return has_state_server || route.options.exclusive || route.definition.requires_exactly_once;
}

bool is_same_or_moved(const std::filesystem::path& recorded, const std::filesystem::path& file) {
    std::error_code ignored;
    return recorded == file || (recorded.filename() == file.filename() && !std::filesystem::exists(recorded, ignored));
}

// Whether the state that the directory has under `generic_name` is that of the route in `file`.
bool owns_state(const std::string& file, const std::string& generic_name, const state::state_directory& directory) {
    const core::result<position_record> read = read_position_record(directory.readers_file());
    const position_record record = read ? *read : position_record{};
    if (const auto positions = record.find(generic_name); positions != record.end() && !positions->second.empty()) {
        const std::filesystem::path path = recorded_path(file);
        return std::ranges::any_of(positions->second, [&](const recorded_position& old) { return is_same_or_moved(old.file, path); });
    }
    // Earlier releases recorded a route's file only with a position, if at all.
    const auto has_run = [&](const std::string& route) {
        std::error_code ignored;
        return record.contains(route) || std::filesystem::exists(directory.instance_path(route, "").parent_path(), ignored);
    };
    return has_run(generic_name) && !has_run(name_of(file));
}

}  // namespace

void name_after_files(config::route_set& set, const std::string& state_option) {
    for (config::route_file& file : set.files)
        for (config::route_shape& route : file.routes) {
            if (route.is_named) continue;
            const config::settings settings = set.all_settings();
            std::error_code ignored;
            if (std::filesystem::is_other(file.name, ignored) || shares_its_name(route, settings)) continue;
            const auto place = find_state_directory(state_option, settings.state_dir);
            if (place && owns_state(file.name, route.definition.name, state::state_directory::named(*place))) continue;
            route.definition.name = name_of(file.name);
        }
}

}  // namespace mqb::host
