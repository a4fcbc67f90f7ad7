// Notices that the table under a cursor was recreated or restored, so that its numbers may be assigned a second time.
#pragma once

#include "options/config.hpp"
#include "sql/connection.hpp"
#include "support/checkpoint.hpp"

namespace mqb::sqlx {

// It remembers the table's generation, which DDL and a change of server alter, and fingerprints of its first and last row.
// Each also changes in normal use, and deleting rows that were read proves nothing. The evidence is a number that is used again:
//   - In a new generation, the last row has other values, or it is gone and the table begins with a lower or different row.
//   - The last row was seen to be gone, and a row has since appeared among the vacant numbers below the cursor.
// While numbers are vacant, the generation and the fingerprints remain those from before the deletion.
// Threads: one. Errors: as for connection and checkpoint.
class table_watch {
public:
    struct renumbering {
        std::string resume_after;  // a value of the cursor column; empty for the start of the table
        bool is_gap;               // rows may be missing even so
    };

    // `settings` must outlive it.
    table_watch(const support::checkpoint_context& context, const config& settings);

    // For each connection. `table` and `cursor` are quoted, and `cursor` is a unique integer column.
    void open(connection& database, std::string table, std::string cursor);
    // Remembers the present state, unless it returns a result. `position` is the number of the last row that was read, or empty.
    std::optional<renumbering> check(const std::string& position);
    // Whether the last check found the newest rows deleted from a table that is otherwise the same.
    bool saw_plain_deletion() const noexcept { return saw_plain_deletion_; }
    // Makes the next observation the first one.
    void forget() { known_ = {}; }
    // Keeps the state for the next run, in the state directory.
    void save();
    // For `mqbridge checkpoint set` and `reset`.
    void remove_saved() const;

private:
    struct row_sample {
        std::string number;  // its cursor value; empty for no row
        std::string cells;   // for each column, `,NAME=VALUE` with a hash of each
        bool operator==(const row_sample&) const = default;
        // Whether both have the same number, and a column that both have differs.
        bool contradicts(const row_sample& other) const;
    };
    struct observation {
        std::string generation;
        row_sample last, first;
        bool has_vacancy = false;  // no row has a number above `vacant_after` and up to that of `last`
        std::string vacant_after;
        bool operator==(const observation&) const = default;
    };
    std::string generation() const;
    row_sample sample(statement condition, std::string_view direction) const;
    row_sample last_row_up_to(const std::string& number) const;
    bool begins_differently(const observation& present) const;
    std::optional<renumbering> compare(const observation& present, const row_sample& survivor, const std::string& position) const;

    const config& settings_;
    std::optional<support::checkpoint> record_;
    connection* database_ = nullptr;
    std::string table_, cursor_;
    observation known_, saved_;
    bool saw_plain_deletion_ = false;
};

}  // namespace mqb::sqlx
