// Which rows of each table a snapshot has yet to read, and the record that keeps this between runs.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace mqb::sqlx::snapshots {

// The rows that have certain values in some columns and follow a key. Values are in the form of encode_position().
struct key_range {
    std::map<std::string, std::string> equal = {};
    std::string after = {};  // empty: from the first row
    bool operator==(const key_range&) const = default;
};

struct pass_progress {
    std::string id = {};
    std::string opening = {};  // its marker, encoded
    bool is_copy = false;
    bool is_begun = false;
    bool is_optional = false;  // nothing suggests that the mirror differs
    bool is_periodic = false;
    bool replaces_table = false;
    bool misses_cascades = false;  // a mirror may have skipped changes that cascade to other tables

    bool exists() const noexcept { return !id.empty(); }
    bool operator==(const pass_progress&) const = default;
};

struct table_progress {
    std::string identity = {};
    std::string snapshot_id = {};
    std::vector<std::string> key = {};   // the names of its columns
    std::string key_types = {};          // with the collations, which decide what `after` means
    std::vector<key_range> unread = {};  // the last one is the rest of the table; the others hold rows that moved out of it
    bool is_pending = false;             // no row was delivered, and its changes carry pending_key
    bool is_requested = false;
    bool lacks_snapshot = false;   // its existing rows were neither read nor scheduled, because only changes were wanted
    bool is_defined = false;       // a marker with its definition is sent or scheduled
    std::string wanted_pass = {};  // the output's last request
    std::string doubt = {};        // why its delivered rows are out of date; only earlier releases set it
    pass_progress pass = {};       // only with unread rows, as are the counts
    std::uint64_t rows_read = 0;
    std::uint64_t rows_expected = 0;

    bool is_partly_read() const noexcept { return !unread.empty() && !unread.back().after.empty(); }
    bool operator==(const table_progress&) const = default;
};

// By table_id::text().
using progress = std::map<std::string, table_progress>;

struct saved_notice {
    std::string table = {};
    std::string marker = {};  // encoded
    bool operator==(const saved_notice&) const = default;
};

struct mirror_notes {
    std::vector<saved_notice> notices = {};
    std::vector<std::string> former_tables = {};  // no longer captured, but a mirror may have them
    std::uint64_t last_pass = 0;
    std::uint64_t compared_ms = 0;  // when the interval of scheduled comparisons began, since 1970
    bool operator==(const mirror_notes&) const = default;
};

struct progress_record {
    progress tables;
    std::uint64_t max_sequence = 0;  // no row has had a higher number
    mirror_notes notes = {};
    bool operator==(const progress_record&) const = default;
};

std::string progress_text(const progress_record& record);
// Throws std::runtime_error.
progress_record parse_progress(const std::string& text);

// Keeps the progress of the rows that are pushed apart from that of the rows that are settled. Only the latter is saved.
class journal {
public:
    explicit journal(const progress& saved) : pushed_(saved), settled_(saved) {}

    const progress& pushed() const noexcept { return pushed_; }
    const progress& settled() const noexcept { return settled_; }
    bool is_settled() const noexcept { return marks_.empty(); }

    // These take effect at once, whatever is settled.
    void amend(const std::string& table, const std::function<void(table_progress&)>& edit);
    void erase(const std::string& table);

    // The messages before the number `end` complete the table's first range up to the key `after`, or all of it if that is empty.
    void mark(const std::string& table, std::string after, std::uint64_t end);
    // The messages before the number `end` include the `begin` of the table's pass.
    void mark_begun(const std::string& table, std::uint64_t end);
    // They count from the next mark on.
    void add_rows(const std::string& table, std::uint64_t rows) { pushed_.at(table).rows_read += rows; }
    // Returns whether settled() has changed.
    bool settle(std::uint64_t end);

private:
    struct progress_mark {
        std::uint64_t end;
        std::string table;
        table_progress state;
    };

    progress pushed_, settled_;
    std::deque<progress_mark> marks_;
};

}  // namespace mqb::sqlx::snapshots
