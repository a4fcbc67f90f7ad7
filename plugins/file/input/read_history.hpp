// Remembers how far the plain files of a pattern were read, also after they are gone, to recognize their copies and compressed rotations.
#pragma once

#include <deque>
#include <unordered_map>
#include <vector>

#include "checkpoint/place_table.hpp"

namespace mqb::file {

// It is bounded. What it has forgotten is delivered again, and never skipped.
class read_history {
public:
    using filter = std::function<bool(const file_reading&)>;

    // Replaces the entry of the same file, if `file` still has that content.
    void add(file_reading reading, const input_file* file = nullptr);
    void forget(const std::string& path, const file_identity& identity);
    // The latest entry with this path, or null.
    const file_reading* last_at(const std::string& path) const;
    // Of all entries with this path, oldest first.
    std::vector<saved_place> places_at(const std::string& path) const;
    // Removes and returns the longest reading that the filter accepts, among those of which `path` is a rotated name.
    std::optional<file_reading> take_original(std::string_view path, const filter& accepts);

private:
    // By the path without a final number or date.
    std::unordered_map<std::string, std::deque<file_reading>> readings_;
};

}  // namespace mqb::file
