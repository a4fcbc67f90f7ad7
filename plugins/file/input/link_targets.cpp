#include "link_targets.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>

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

// A compressor that does not keep the time makes an earlier rotation look new, so only its name can tell.
bool is_compressed_earlier_target(const std::filesystem::path& file, const std::string& previous, const progress_table& table) {
    namespace fs = std::filesystem;
    const std::string name = file.filename();
    if (!has_compressed_name(name)) return false;
    const auto has_date = [](const original_name& original) { return original.kind != renaming::compression && !original.number; };
    const bool is_dated = shape_of(name) == shape_of(previous) && std::ranges::any_of(originals_of(name), has_date);
    const std::string plain_previous = has_compressed_name(previous) ? fs::path(previous).stem().string() : previous;
    if (is_dated) return !is_named_before(plain_previous, file.stem().string());
    const auto is_its_source = [&](const tracked_file& entry) {
        std::error_code error;
        return is_compressed_name_of(file.native(), fs::absolute(entry.path, error).native());
    };
    return std::ranges::any_of(table.entries() | std::views::values, is_its_source);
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
        if (is_compressed_earlier_target(next->path(), previous_name, table)) continue;
        const auto is_it = [&](const auto& item) { return is_same_inode(item.second.id, id_of(*look)); };
        if (std::ranges::none_of(table.entries(), is_it)) return next->path();
    }
    return std::nullopt;
}

}  // namespace mqb::file
