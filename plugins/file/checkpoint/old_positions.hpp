// Reads the positions that releases up to 0.5.0 have saved, as entries of the table of progress. The entries have no numbers yet.
#pragma once

#include <map>

#include "progress/progress_table.hpp"

namespace mqb::file {

// The `.fingerprint` of a single file. The sidecar said `before` or, once a save was complete, `print.length`.
struct old_fingerprint {
    saved_file file;  // without a path, and without an inode in the oldest form
    std::uint64_t before = 0;
    std::uint64_t from = 0;  // the position for `before`, which may have been one in the previous file
    bool has_file = true;    // false: the input had begun without one

    static std::optional<old_fingerprint> parse(std::string_view text);
};

// The journal of a pattern.
class old_pattern_journal {
public:
    // Returns false if the line is damaged or of another version.
    bool add_line(std::string_view line);
    // Oldest first.
    [[nodiscard]] std::vector<saved_file> files() const;

private:
    std::map<std::pair<std::uint64_t, std::uint64_t>, saved_file> files_;  // by device and inode
};

// The binary journal of an inbox or a plugin format. It has no names, so it takes the files that are there.
bool is_old_binary_journal(std::string_view text) noexcept;
std::vector<saved_file> read_old_binary_journal(const std::string& path, const file_listing& listing, file_probe& probe, bool may_grow);

}  // namespace mqb::file
