#include "read_history.hpp"

#include <algorithm>

#include "file_name.hpp"
#include "format_layer.hpp"
#include "formats/naming/format_names.hpp"
#include "rotation.hpp"

namespace mqb::file {
namespace {

// Keeps the last place of each second in which the file was read.
void inherit_places(file_reading& reading, const file_reading& previous) {
    constexpr std::size_t max_places = 8;
    reading.earlier = previous.earlier;
    if (previous.second != reading.second || reading.earlier.empty()) reading.earlier.push_back(previous.print);
    if (reading.earlier.size() > max_places) reading.earlier.erase(reading.earlier.begin());
}

}  // namespace

void read_history::add(file_reading reading, const input_file* file) {
    constexpr std::size_t max_paths = 100'000, max_rotations = 64;
    if (readings_.size() >= max_paths) readings_.clear();
    std::deque<file_reading>& rotations = readings_[std::string(without_addition(reading.print.path))];
    const auto previous = std::ranges::find_if(rotations, [&](const file_reading& other) {
        return file != nullptr && other.identity == reading.identity && is_as_old(other.print, *file) && is_in(other.print, *file);
    });
    if (previous != rotations.end()) {
        if (previous->print.place <= reading.print.place) inherit_places(reading, *previous);
        rotations.erase(previous);
    }
    if (rotations.size() >= max_rotations) rotations.pop_front();
    rotations.push_back(std::move(reading));
}

void read_history::forget(const std::string& path, const file_identity& identity) {
    const auto entry = readings_.find(std::string(without_addition(path)));
    if (entry != readings_.end()) std::erase_if(entry->second, [&](const file_reading& reading) { return reading.identity == identity; });
}

const file_reading* read_history::last_at(const std::string& path) const {
    const auto entry = readings_.find(std::string(without_addition(path)));
    if (entry == readings_.end()) return nullptr;
    const auto has_path = [&](const file_reading& reading) { return reading.print.path == path; };
    const auto last = std::find_if(entry->second.rbegin(), entry->second.rend(), has_path);
    return last == entry->second.rend() ? nullptr : &*last;
}

std::vector<saved_place> read_history::places_at(const std::string& path) const {
    std::vector<saved_place> places;
    const auto entry = readings_.find(std::string(without_addition(path)));
    if (entry == readings_.end()) return places;
    for (const file_reading& reading : entry->second)
        if (reading.print.path == path) places.push_back(reading.print);
    return places;
}

// Both app.log.2 and app-2026-01-02.log are rotations of app.log.
std::optional<file_reading> read_history::take_original(std::string_view path, const filter& accepts) {
    const std::string_view extension = split(path.substr(path.rfind('/') + 1)).extension;
    const std::string_view stem = path.substr(0, path.size() - extension.size());
    for (const std::string& key : {std::string(without_addition(path)), std::string(without_addition(stem)).append(extension)}) {
        const auto entry = readings_.find(key);
        if (entry == readings_.end()) continue;
        std::optional<file_reading> longest;
        for (const file_reading& reading : entry->second)
            if ((!longest || reading.print.place > longest->print.place) && accepts(reading)) longest = reading;
        if (!longest) continue;
        std::erase_if(entry->second, [&](const file_reading& reading) { return reading == *longest; });
        return longest;
    }
    return std::nullopt;
}

}  // namespace mqb::file
