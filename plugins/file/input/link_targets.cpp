#include "link_targets.hpp"

#include <algorithm>
#include <filesystem>

#include "open_file.hpp"
#include "progress/rotation_names.hpp"

namespace mqb::file {
namespace {

// The number 9 precedes 10.
bool is_named_before(std::string_view first, std::string_view second) {
    return std::pair(first.size(), first) < std::pair(second.size(), second);
}

// Either the link moves on to names with later dates or numbers, or its target is rotated.
bool is_named_between(const std::string& name, const std::string& previous, const std::string& target) {
    if (is_rotation_of(originals_of(previous), target)) return is_rotation_of(originals_of(name), target);
    return shape_of(name) == shape_of(previous) && is_named_before(previous, name) && is_named_before(name, target);
}

}  // namespace

std::optional<std::string> find_missed_target(const tracked_file& previous, const progress_table& table) {
    namespace fs = std::filesystem;
    std::error_code error;
    if (!fs::is_symlink(previous.origin, error)) return std::nullopt;
    const std::string target = fs::weakly_canonical(previous.origin, error).filename();
    const std::string previous_name = fs::path(previous.path).filename();
    const fs::path directory = fs::absolute(previous.path, error).parent_path();
    for (fs::directory_iterator next(directory, error); !error && next != fs::directory_iterator(); next.increment(error)) {
        if (!is_named_between(next->path().filename(), previous_name, target)) continue;
        const std::optional<file_look> look = look_at_entry(next->path());
        if (!look || !look->is_regular || look->size == 0 || look->changed < previous.changed) continue;
        const auto is_it = [&](const auto& item) { return is_same_inode(item.second.id, id_of(*look)); };
        if (std::ranges::none_of(table.entries(), is_it)) return next->path();
    }
    return std::nullopt;
}

}  // namespace mqb::file
