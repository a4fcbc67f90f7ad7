// The aggregates of all windows, and the log records from which they can be restored.
#pragma once

#include "decimal.hpp"
#include "event_time.hpp"
#include "layout.hpp"
#include "recent_ids.hpp"
#include "record.hpp"

#include <map>

namespace mqb::windowing {

// The start of a window, and its group as JSON members that each end with a comma.
using window_key = std::pair<std::int64_t, std::string>;

struct event {
    struct value {
        std::string_view json;  // empty: missing or null
        decimal number;
    };
    window_key window;
    event_time time;
    std::uint64_t fingerprint = 0;  // 0: the message has no id
    std::uint64_t identity = 0;     // its part in the id of the result
    std::vector<value> values;      // one for each field
};

struct accumulator {
    std::int64_t count = 0;
    decimal number;
    event_time time;              // of `json`, for first and last
    std::string json;             // for collect, the elements without brackets
    std::size_t logged_size = 0;  // the prefix of `json` that is in the log already
};

struct window {
    std::vector<accumulator> fields;
    bool is_changed = false;
    std::uint64_t digest = 0;  // the sum of its events' identities; 0 if an earlier release stored it
};

// A window is open, then closed, then removed once its result is delivered. It is closed if it starts before closed_until(), which never
// decreases. A closed window never changes, so its result is the same after a restart. Threads: one.
class window_table {
public:
    using entry = std::pair<const window_key, window>;

    window_table(const layout& shape, std::uint64_t max_bytes, std::size_t max_ids)
        : layout_(shape), max_bytes_(max_bytes), ids_(max_ids) {}

    bool has_counted(const event& candidate) const { return ids_.contains(candidate.fingerprint); }
    // Its window must be open. Throws sdk::failure, and changes nothing, if a sum or the table would grow too large.
    void add(const event& incoming);
    bool is_half_full() const noexcept { return open_bytes_ > max_bytes_ / 2; }

    std::int64_t closed_until() const noexcept { return closed_until_; }
    void close_until(std::int64_t start);
    // The start of the earliest open window.
    std::optional<std::int64_t> first_open() const;
    std::string result_of(const entry& closed) const;
    // The window's changes must have been taken.
    void remove(const entry& closed);

    std::deque<const entry*> unsent;  // closed windows; the caller takes them

    bool has_changes() const noexcept { return !log_.empty() || !changed_.empty(); }
    // Returns the records since the last call, or with `is_snapshot`, records that replace all earlier ones.
    std::string take_records(bool is_snapshot);
    // Throws bad_config if the log is damaged, or has windows of another layout.
    void restore(std::string_view log);

private:
    void check_capacity(const event& incoming, const window* existing) const;
    void log_window(entry& changed, bool is_snapshot);
    window_key restore_window(record_reader& reader);
    void restore_removal(const window_key& key, const window_key& last_restored);

    const layout& layout_;
    const std::uint64_t max_bytes_;
    std::map<window_key, window> windows_;
    std::int64_t closed_until_ = no_time;
    std::uint64_t open_bytes_ = 0;
    recent_ids ids_;
    std::vector<entry*> changed_;
    std::string log_;
};

}  // namespace mqb::windowing
