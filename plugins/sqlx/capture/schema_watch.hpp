// Applies `on_schema_change` when a statement changes existing rows without logging them, as ALTER TABLE can.
#pragma once

#include "records.hpp"
#include "snapshot/engine.hpp"
#include "table_shape.hpp"

namespace mqb::sqlx {

// Invariants: a table's shape is saved before its snapshot is read, and a new shape only after the snapshot that it calls for is
// requested. A table that is gone keeps only its OID, so that a successor is recognized.
// Threads: one. Errors: as for connection and checkpoint, and bad_config for a change that stops the route.
class schema_watch {
public:
    // For one connection. The references must outlive it.
    schema_watch(sdk::host_ref host, const capture_config& settings, connection& database, capture_record& record);

    // Records the tables that are new, and returns whether there were any. Nothing is saved before the first check.
    bool add_new(std::span<const published_table> tables);
    void check(std::span<const published_table> tables, snapshots::engine& engine);
    // For a table that has lost the name under which the stream describes it.
    void check_successor(const published_table& former, snapshots::engine& engine) const;
    // Reports the known tables that are not among these.
    void check_removed(std::span<const published_table> captured);
    // Whether the table was created after the route began to capture its present selection.
    bool is_newer_than_selection(const published_table& table) const noexcept { return table.oid > last_older_oid_; }

private:
    void respond(const table_id& table, const schema_change& change, snapshots::engine& engine) const;
    void save();

    sdk::host_ref host_;
    const capture_config& settings_;
    connection& database_;
    capture_record& record_;
    const std::string selection_;
    std::map<std::string, table_shape> shapes_;  // by quoted name
    std::uint32_t last_older_oid_ = 0;
    bool has_checked_ = false;
};

}  // namespace mqb::sqlx
