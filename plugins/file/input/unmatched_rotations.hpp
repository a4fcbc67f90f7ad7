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

    // The latest rotation of `read.path`, if it is outside the pattern and is not known to end at that place.
    std::optional<std::string> find_unread(const saved_place& read);
    void forget_listing() noexcept { directory_.reset(); }

private:
    struct rotation {
        std::string path;
        std::int64_t changed = 0;
        std::optional<std::uint32_t> text_size;  // modulo 2^32, as gzip stores it; the other compressions do not tell
    };

    void list(const std::string& directory);
    std::vector<rotation> rotations_of(const saved_place& read);

    const config& settings_;
    // One listing serves all files of a directory, which are often rotated together.
    std::optional<std::string> directory_;  // empty, or with a final slash
    std::vector<std::string> names_;        // sorted
};

}  // namespace mqb::file
