// Finds the files of an input, and the file of its saved positions.
#pragma once

#include "config.hpp"
#include "file_bytes.hpp"
#include "file_look.hpp"
#include "input/file_order.hpp"
#include "input/path_tree.hpp"

namespace mqb::file::whole {

struct listed_file {
    std::string path;
    file_look look;
};

// In the order of their names.
inline std::vector<listed_file> list_files(const config& settings, bool missing_is_final, const unread_folder& report = {}) {
    std::vector<std::string> paths{settings.path_text()};
    if (reads_pattern(settings)) paths = matching_tree(settings.path, missing_is_final, report);
    std::vector<listed_file> files;
    for (std::string& path : paths)
        if (const auto look = look_at_path(path); look && look->is_regular) files.push_back({std::move(path), *look});
    return files;
}

// It differs from the files of built-in formats, whose positions are byte offsets.
inline std::string progress_path(const config& settings) {
    if (reads_pattern(settings)) return sdk::join(settings.position_file(true), '.', settings.format.name());
    return hidden_beside(settings.position_file(), sdk::join("s.", settings.format.name()));
}

}  // namespace mqb::file::whole
