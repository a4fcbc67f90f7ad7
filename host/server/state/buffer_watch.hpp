// Warns of a disk buffer that the routes no longer name although it holds messages (docs/operate/disk-buffers.md).
#pragma once

#include "host/config/plan.hpp"
#include "host/server/state/state_record.hpp"

#include <sstream>

namespace mqb::host {

// Has a line with the path of each buffer that is in use or has a backlog.
inline constexpr const char* buffers_note = "buffers";

inline std::set<std::string> buffer_paths_of(const std::vector<config::planned_route>& routes) {
    std::set<std::string> paths;
    for (const config::planned_route& route : routes) {
        for (const config::state_item& item : route.inventory) {
            if (!route.is_enabled || item.local_path.empty() || !item.has_backlog) continue;
            std::error_code unknown;
            paths.insert(std::filesystem::absolute(item.local_path + '/', unknown).lexically_normal().parent_path().string());
        }
    }
    return paths;
}

// Records the buffers in use, and returns a warning for each former one with a backlog. Blocks.
inline std::vector<std::string> record_buffers(const state_notes& notes, std::set<std::string> paths) {
    std::vector<std::string> warnings;
    try {
        const std::string recorded = notes.read(buffers_note);
        std::istringstream lines{recorded};
        for (std::string path; std::getline(lines, path);) {
            std::error_code unknown;
            if (paths.contains(path) || !std::filesystem::exists(path + "/backlog", unknown)) continue;
            paths.insert(path);
            warnings.push_back("the buffer \"" + path + "\" has unsent messages and no route; restore its route, or empty or delete it");
        }
        std::string text;
        for (const std::string& path : paths) text.append(path).append("\n");
        if (text != recorded) notes.write(buffers_note, text);
    } catch (const std::runtime_error& error) { warnings.push_back(std::string{error.what()} + "; a removed buffer is not noticed"); }
    return warnings;
}

}  // namespace mqb::host
