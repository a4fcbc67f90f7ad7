#include "unmatched_rotations.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include <mqb/sdk/status.hpp>

#include "file_look.hpp"
#include "format_layer.hpp"
#include "formats/packing.hpp"
#include "input_file.hpp"
#include "path_pattern.hpp"
#include "rotation.hpp"

namespace mqb::file {
namespace {

// A gzip member ends with the size of its text, in little-endian order (RFC 1952).
std::optional<std::uint32_t> gzip_text_size(const std::string& path) try {
    constexpr std::size_t field_size = 4;
    input_file file(path);
    file.open(true);
    if (file.size() < field_size) return std::nullopt;
    const std::string field = bytes_at(file.descriptor(), file.size() - field_size, field_size);
    std::uint32_t size = 0;
    for (std::size_t index = 0; index < field.size(); ++index)
        size |= std::uint32_t{static_cast<unsigned char>(field[index])} << (8 * index);
    return size;
} catch (const sdk::failure&) { return std::nullopt; }

bool is_compressed(const std::string& path) { return codec::compression_of_name(path) != codec::compression::none; }

std::optional<std::uint32_t> text_size_of(const std::string& path, const file_look& look) {
    if (!is_compressed(path)) return static_cast<std::uint32_t>(look.size);
    if (codec::compression_of_name(path) == codec::compression::gzip) return gzip_text_size(path);
    return std::nullopt;
}

}  // namespace

std::optional<std::string> unmatched_rotations::find_unread(const saved_place& read) {
    const std::vector<rotation> all = rotations_of(read);
    if (all.empty()) return std::nullopt;
    // Several can have changed within one tick of the clock.
    const std::int64_t last_change = std::ranges::max(all, {}, &rotation::changed).changed;
    for (const rotation& one : all) {
        if (one.changed < last_change || !is_outside_pattern(settings_, one.path)) continue;
        const bool ends_there = one.text_size == static_cast<std::uint32_t>(read.place);
        if (!ends_there || !(is_compressed(one.path) || is_readable_at(one.path, read))) return one.path;
    }
    return std::nullopt;
}

void unmatched_rotations::list(const std::string& directory) {
    if (directory_ == directory) return;
    directory_ = directory;
    names_.clear();
    std::error_code error;
    std::filesystem::directory_iterator entry(directory.empty() ? "." : directory, error);
    for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error))
        names_.push_back(entry->path().filename().string());
    std::ranges::sort(names_);
}

// Those that have text, and have changed since the file that was read was created.
std::vector<unmatched_rotations::rotation> unmatched_rotations::rotations_of(const saved_place& read) {
    const std::string directory = read.path.substr(0, read.path.rfind('/') + 1);
    const std::string original = read.path.substr(directory.size());
    list(directory);
    std::vector<rotation> found;
    for (auto name = std::ranges::upper_bound(names_, original); name != names_.end() && name->starts_with(original); ++name) {
        const std::string plain_name = is_compressed(*name) ? name->substr(0, name->rfind('.')) : *name;
        const bool is_being_compressed = plain_name != *name && std::ranges::binary_search(names_, plain_name);
        if (is_being_compressed || !is_rotated_name(plain_name, original)) continue;
        const std::string path = directory + *name;
        const std::optional<file_look> look = look_at_entry(path);
        if (!look || !look->is_regular || std::cmp_less(look->changed, read.born)) continue;
        const std::optional<std::uint32_t> text_size = text_size_of(path, *look);
        if (text_size != 0U) found.push_back({path, look->changed, text_size});
    }
    return found;
}

}  // namespace mqb::file
