// Finds the records that a pattern such as `*.log` misses, because a rotation gave their file a name that the pattern does not match.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkpoint/place_table.hpp"
#include "config.hpp"

namespace mqb::file {

class unmatched_rotations {
public:
    explicit unmatched_rotations(const config& settings) : settings_(settings) {}

    // `places` says how far each earlier file of one path was read, oldest first, and is not empty.
    // Returns the latest rotation of that path, if it is outside the pattern and is not known to end at one of these places.
    std::optional<std::string> find_unread(const std::vector<saved_place>& places);
    void forget_listing() noexcept { directory_.reset(); }

private:
    struct rotation {
        std::string path;
        std::int64_t changed = 0;
    };

    void list(const std::string& directory);
    std::vector<rotation> rotations_since(const saved_place& last);

    const config& settings_;
    // One listing serves all files of a directory, which are often rotated together.
    std::optional<std::string> directory_;  // empty, or with a final slash
    std::vector<std::string> names_;        // sorted
};

}  // namespace mqb::file
