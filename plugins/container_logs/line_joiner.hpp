// Joins the parts of lines, for each log and stream. It neither reads a clock nor settles a message.
#pragma once

#include "line.hpp"

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>

namespace mqb::container_logs {

// Where a record was read.
struct origin {
    std::string_view file;  // its path, or another name that keeps logs apart
    bool starts_file = false;
};

// A line is open from its first part until its last, and then finished. Every part is in exactly one line.
// Times are in milliseconds. Threads: one at a time.
class line_joiner {
public:
    line_joiner(std::uint64_t max_bytes, std::int64_t timeout) : max_bytes_(max_bytes), timeout_(timeout) {}

    void add(const record& next, const origin& from, part source, std::int64_t now);

    // Whether a record can be the rest of an earlier line. If not, its origin does not matter for a record that ends its line.
    bool awaits_parts() const noexcept { return !open_.empty() || !given_up_.empty(); }
    // When the oldest open line times out; nothing if no line is open.
    std::optional<std::int64_t> deadline() const;
    // Finishes that line without its end. If the rest comes later, it is a partial line too.
    void give_up_oldest();
    // Removes the open lines that match.
    void remove_open(const std::function<bool(const line&)>& matches);

    std::deque<line> finished;

private:
    struct open_line {
        line content;
        std::int64_t deadline = 0;
        std::string log;        // the key of `by_log_`
        std::string file;       // of the last part
        std::string last_time;  // of the last part
        std::string next_file;  // another file of the log that has begun since the last part, or empty
    };
    using position = std::list<open_line>::iterator;

    position find_open(const record& next, const origin& from);
    bool is_soon_after(std::string_view earlier, std::string_view later) const;
    position open(line content, const origin& from, std::int64_t now);
    line close(position which);
    void finish(line content);

    const std::uint64_t max_bytes_;
    const std::int64_t timeout_;
    std::list<open_line> open_;  // the oldest first
    std::multimap<std::string_view, position> by_log_;
    std::set<std::pair<std::string, stream_kind>> given_up_;  // the files and streams whose next record continues a finished line
};

}  // namespace mqb::container_logs
