// What the options of an input mean for its table of progress.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace mqb::file {

inline constexpr std::int64_t one_second = 1'000'000'000;
// Without evidence about its writers, a file is finished when it has not changed for this long.
inline constexpr std::int64_t default_quiet_time = 60 * one_second;
// A writer that has closed a file may open it again at once.
inline constexpr std::int64_t reopening_time = one_second;

enum class reading_way {
    follow,    // records are read as they are appended
    queue,     // the same, and the input itself replaces the file with its unread part
    complete,  // a file is read once it is finished: in an inbox, or in a format that needs all of it
    growing,   // a format that needs all of the file, and allows appending to it
};

// Times are in ns.
struct tracking_rules {
    reading_way way = reading_way::follow;
    bool is_pattern = false;
    bool drains = false;
    bool has_next_run = false;  // a drain can leave an unfinished record to it
    bool starts_at_end = false;
    bool counts_bytes = true;           // positions are offsets in the text; otherwise a format plugin defines them
    bool continues_grown_files = true;  // otherwise any change makes a new file
    bool keeps_partial_record = false;  // a position inside a binary record would shift every later record
    bool trusts_file_times = true;      // they come from this machine's clock
    std::string_view trailer;           // bytes at the end of a file that appending may replace
    std::optional<std::int64_t> stated_quiet_time;
    std::optional<std::int64_t> record_timeout;    // of a record of several lines
    std::optional<std::int64_t> last_record_time;  // replaces the quiet time for the last record of a file without a writer

    [[nodiscard]] bool follows_rotation() const noexcept { return way == reading_way::follow || way == reading_way::queue; }
    [[nodiscard]] std::int64_t quiet_time() const noexcept { return stated_quiet_time.value_or(default_quiet_time); }
};

}  // namespace mqb::file
