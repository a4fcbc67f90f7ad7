// Notices that the table under a cursor was recreated or restored, so that its numbers may be assigned a second time.
#pragma once

#include "drivers/connection.hpp"
#include "support/checkpoint.hpp"

namespace mqb::sqlx {

// It remembers the table's generation, which DDL and a change of server alter, and a fingerprint of the row with the highest number.
// Either also changes in normal use: a migration alters the generation, and an update the row. Only both together mean a replacement.
// Threads: one. Errors: as for connection and checkpoint.
class table_watch {
public:
    // `settings` must outlive it.
    table_watch(const support::checkpoint_context& context, const config& settings);

    // For each connection. `table` and `cursor` are quoted, and `cursor` is a unique integer column.
    void open(connection& database, std::string table, std::string cursor);
    // Remembers the present state, unless it returns true.
    bool was_replaced();
    // Makes the next observation the first one.
    void forget() { known_ = {}; }
    // Keeps the state for the next run, in the state directory.
    void save();
    // For `mqbridge checkpoint set` and `reset`.
    void remove_saved() const;

private:
    struct observation {
        std::string generation;
        std::string number, layout, content;  // of a row: its cursor value, and hashes of its columns and values; empty for no row
        bool operator==(const observation&) const = default;
    };
    std::string generation() const;
    observation observe_row(statement condition) const;

    const config& settings_;
    std::optional<support::checkpoint> record_;
    connection* database_ = nullptr;
    std::string table_, cursor_;
    observation known_, saved_;
};

}  // namespace mqb::sqlx
