#include "host/state/step_directories.hpp"

#include "core/route/chain/state_path.hpp"
#include "core/route/chain/step_identity.hpp"
#include "host/state/state_directory.hpp"

#include <mqb/base/files.hpp>

#include <algorithm>
#include <mutex>

namespace mqb::state {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view unused_prefix = "unused.";

struct renamed_step {
    std::string former, current;  // names of folders
};

std::string folder_name_of(std::string_view path) { return state_directory::named({}).instance_path({}, path).filename(); }

// Inner steps come first, because their former names begin with that of the step around them.
std::vector<renamed_step> renamed_steps(const core::route_definition& route) {
    std::vector<renamed_step> steps;
    for (const core::identified_step& one : core::identified_steps(route))
        steps.push_back({folder_name_of(core::state_path(route, one.step->path)), step_folder_name(one.identity)});
    std::ranges::reverse(steps);
    return steps;
}

std::vector<std::string> former_folders(const fs::path& route_folder) {
    std::vector<std::string> names;
    for (const fs::directory_entry& entry : fs::directory_iterator{route_folder}) {
        std::string name = entry.path().filename();
        if (name.starts_with(core::step_directory_prefix) || name.starts_with(unused_prefix)) continue;
        if (name.contains("middlewares%5B") || name.contains("steps%5B")) names.push_back(std::move(name));
    }
    return names;
}

bool is_vacant(const fs::path& folder) { return !fs::exists(folder) || fs::is_empty(folder); }

// A folder without a step is set aside, so that no step that is added later adopts it.
// Each rename is atomic and independent of the others, so the next start completes an adoption that was interrupted.
void adopt(const fs::path& route_folder, const std::vector<renamed_step>& steps, const auto& warn) {
    static std::mutex one_adoption;
    const std::lock_guard turn{one_adoption};
    const std::vector<std::string> names = former_folders(route_folder);
    for (const std::string& name : names) {
        if (fs::is_empty(route_folder / name)) {
            fs::remove(route_folder / name);
            continue;
        }
        const auto step = std::ranges::find_if(steps, [&](const renamed_step& one) { return name.starts_with(one.former); });
        std::string target = step == steps.end() ? std::string{} : step->current + name.substr(step->former.size());
        if (target.empty() || !is_vacant(route_folder / target)) target = std::string{unused_prefix} + name;
        while (!is_vacant(route_folder / target)) target += '+';
        fs::rename(route_folder / name, route_folder / target);
        if (target.starts_with(unused_prefix))
            warn("no step takes over a directory of an earlier release, so it is kept as " + (route_folder / target).string());
    }
    if (!names.empty()) (void)base::sync_directory_of(route_folder / names.front());  // a rename that is lost is made again
}

}  // namespace

std::string step_folder_name(std::string_view identity) {
    return folder_name_of(std::string{core::step_directory_prefix}.append(identity));
}

core::instance_directories adopting_step_directories(core::instance_directories directories, const core::route_definition& route,
                                                     core::logger& log) {
    return [directories = std::move(directories), steps = renamed_steps(route), output = route.output.path, &log](std::string_view owner,
                                                                                                                  std::string_view path) {
        std::string directory = directories(owner, path);
        // The route's files arrive from a state server while its output is created, which is before everything else.
        if (directory.empty() || path == output) return directory;
        const auto warn = [&](const std::string& text) { log.write(core::log_level::warning, owner, {}, text); };
        try {
            adopt(fs::path{directory}.parent_path(), steps, warn);
        } catch (const fs::filesystem_error& error) {
            warn("cannot adopt the directory " + error.path1().string() + " of an earlier release: " + error.code().message());
            if (path.starts_with(core::step_directory_prefix)) directory.clear();  // the step must not start anew in an empty one
        }
        return directory;
    };
}

}  // namespace mqb::state
