// Applies `repair` or `on_schema_change` when a statement changes existing rows without logging them, as ALTER TABLE can.
#pragma once

#include "layout_watch.hpp"

namespace mqb::sqlx {

// Invariants: a table's shape is saved before its snapshot is read, and a new shape only after the snapshot that it calls for is
// requested. A table that is gone keeps only its OID, so that a successor is recognized.
// Threads: one. Errors: as for connection and checkpoint, and bad_config for a change that stops the route.
class schema_watch {
public:
    // For one connection. The references must outlive it, as must `layouts`, which is null without `repair`.
    schema_watch(sdk::host_ref host, const capture_config& settings, connection& database, capture_record& record, layout_watch* layouts);

    // Records the tables that are new, and returns whether there were any. Nothing is saved before the first check.
    bool add_new(std::span<const published_table> tables);
    bool has_shape(const table_id& table) const;
    void check(std::span<const published_table> tables, snapshots::engine& engine);
    // For a table that has lost the name under which the stream describes it.
    void check_successor(const published_table& former, snapshots::engine& engine) const;
    // For a table that the stream describes under its present name, after check().
    void check_columns(const relation& table, snapshots::engine& engine) const;
    // For the description that follows that of `root`. Returns whether it is of a partition whose changes the stream gives to `root`.
    bool check_partition(const published_table& root, const relation& table, snapshots::engine& engine) const;
    // Reports the known tables that are not among these.
    void check_removed(std::span<const published_table> captured);
    // Whether the stream has all rows of this table, which add_new() has seen.
    bool is_streamed_since_creation(const published_table& table) const;

private:
    void respond(const table_id& table, const schema_change& change, snapshots::engine& engine) const;
    void save();

    sdk::host_ref host_;
    const capture_config& settings_;
    connection& database_;
    capture_record& record_;
    layout_watch* layouts_;
    const std::string selection_;
    std::map<std::string, table_shape> shapes_;  // by quoted name
    std::uint32_t last_older_oid_ = 0;
    bool has_checked_ = false;
};

}  // namespace mqb::sqlx
