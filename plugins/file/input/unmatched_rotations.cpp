#include "unmatched_rotations.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <system_error>
#include <utility>

#include <mqb/sdk/status.hpp>

#include "file_look.hpp"
#include "packed/packed_input.hpp"
#include "path_pattern.hpp"
#include "rotation.hpp"
#include "small_file.hpp"

namespace mqb::file {
namespace {

constexpr std::size_t edge_size = 1024;  // as much of the head as a saved place covers

struct text_outline {
    std::uint64_t size = 0;
    std::string head, tail;
};

// Gives up after about a second. A log of that size is so busy that it probably had unread lines.
std::optional<text_outline> outline_of_compressed(input_file& file, const config& settings, codec::compression compression) {
    constexpr int max_reads = 4096;
    std::string buffer(std::size_t{64} << 10, '\0');
    packed_input text(file, settings, compression);
    text_outline outline;
    for (int reads = 0; reads < max_reads; ++reads) {
        const std::optional<std::size_t> count = text.read(buffer);
        if (count == 0U) return outline;
        const std::string_view piece(buffer.data(), count.value_or(0));
        outline.size += piece.size();
        outline.head += piece.substr(0, edge_size - outline.head.size());
        outline.tail += piece;
        if (outline.tail.size() > edge_size) outline.tail.erase(0, outline.tail.size() - edge_size);
    }
    return std::nullopt;
}

// No value if the file cannot be read to its end.
std::optional<text_outline> outline_of(const std::string& path, const config& settings) try {
    input_file file(path);
    file.open(true);
    const codec::compression compression = codec::compression_of_name(path);
    if (compression != codec::compression::none) return outline_of_compressed(file, settings, compression);
    const std::uint64_t size = file.size();
    const std::size_t tail_size = std::min<std::uint64_t>(size, edge_size);
    return text_outline{size, file.first_bytes(edge_size), bytes_at(file.descriptor(), size - tail_size, tail_size)};
} catch (const sdk::failure&) { return std::nullopt; } catch (const undecodable&) {
    return std::nullopt;
}

// A place is the end of a record, so blank lines, the bracket of an array or a footer can follow the last one.
bool ends_at(const text_outline& text, const saved_place& place, const config& settings) {
    if (place.place > text.size || checksum(std::string_view(text.head).substr(0, place.head_size)) != place.head) return false;
    const std::uint64_t rest = text.size - place.place;
    if (rest <= settings.footer_bytes) return true;
    if (rest > text.tail.size()) return false;
    return text.tail.find_first_not_of(settings.is_array() ? " \t\r\n]" : " \t\r\n", text.tail.size() - rest) == std::string::npos;
}

}  // namespace

std::optional<std::string> unmatched_rotations::find_unread(const std::vector<saved_place>& places) {
    // Several rotations can have changed within one tick of the clock.
    std::optional<std::int64_t> last_change;
    for (const rotation& one : rotations_since(places.back())) {
        if (last_change && one.changed < *last_change) break;
        if (!is_outside_pattern(settings_, one.path)) return std::nullopt;
        const std::optional<text_outline> text = outline_of(one.path, settings_);
        if (!text) return one.path;
        if (text->size == 0) continue;
        if (std::ranges::none_of(places, [&](const saved_place& place) { return ends_at(*text, place, settings_); })) return one.path;
        last_change = one.changed;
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

// Those that have changed since the last file was created, newest first.
std::vector<unmatched_rotations::rotation> unmatched_rotations::rotations_since(const saved_place& last) {
    const std::string directory = last.path.substr(0, last.path.rfind('/') + 1);
    const std::string original = last.path.substr(directory.size());
    list(directory);
    std::vector<rotation> found;
    for (auto name = std::ranges::upper_bound(names_, original); name != names_.end() && name->starts_with(original); ++name) {
        const bool is_compressed = codec::compression_of_name(*name) != codec::compression::none;
        const std::string plain_name = is_compressed ? name->substr(0, name->rfind('.')) : *name;
        if (!is_rotated_name(plain_name, original)) continue;
        const bool is_being_compressed = is_compressed && look_at_entry(directory + plain_name).has_value();
        const std::optional<file_look> look = look_at_entry(directory + *name);
        if (is_being_compressed || !look || !look->is_regular || std::cmp_less(look->changed, last.born)) continue;
        found.push_back({directory + *name, look->changed});
    }
    std::ranges::stable_sort(found, std::greater{}, &rotation::changed);
    return found;
}

}  // namespace mqb::file
