// Copies the existing rows of captured tables into the stream of their changes. engine.cpp explains the algorithm.
#pragma once

#include "capture.hpp"
#include "events/encoder.hpp"
#include "options.hpp"

namespace mqb::sqlx::snapshots {

// "true" on a change that a mirror should skip: its parent rows may be missing, and its whole table is read later.
inline constexpr std::string_view pending_key = "cdc.snapshot_pending";
// "true" on the first row of a table without a key. The snapshot replaces all rows that were delivered before.
inline constexpr std::string_view restart_key = "cdc.snapshot_restart";

// What the capture knows about its first snapshot. It counts only if there is no progress record.
enum class history {
    fresh,       // the stream begins now; the capture has removed the record before it created its position
    unfinished,  // rows may be missing
    finished,
};

struct settings {
    bool logs_cascades = true;    // the stream has the changes that foreign keys cause
    bool has_exact_views = true;  // a view knows of each change whether it shows it
    history past = history::fresh;
    bool copies_all = true;              // otherwise tables are read only on request
    bool precedes_changes = false;       // a fresh snapshot holds the stream until it ends or is interrupted
    std::string start = {};              // the stream's position; a part of the ids of the first snapshot's rows
    std::string exported_snapshot = {};  // of a new PostgreSQL slot
    mirror_settings mirroring = {};
    std::string origin = {};  // marker::origin
    // With `repair`: why an earlier stream cannot be continued. The first snapshot then consists of repairs.
    std::optional<mirror::pass_cause> restart_cause = {};
};

// For one connection of a capture. Threads: one. Errors: as for connection and checkpoint; the engine is then unusable.
class engine {
public:
    virtual ~engine() = default;

    // Call it for each streamed change before encoding it. It may push markers. Returns the value for change::metadata.
    virtual sdk::metadata_view observe(const events::table_definition& table, const events::change& change) = 0;
    // Call it after each transaction and heartbeat. If it is true, read no further event before advance().
    virtual bool is_due(std::string_view file, std::uint64_t offset) const = 0;
    // Call it between transactions, with an empty backlog, before reading the stream. It may push rows.
    // If it returns true, call it again instead of reading the stream.
    virtual bool advance(const stream_point& point) = 0;
    // The messages before this number are settled.
    virtual void settled(std::uint64_t end) = 0;
    // Call it regularly. It finds new tables, and ends a transaction that a blocked route would keep open.
    virtual void serve() = 0;
    // Saves the progress that is settled.
    virtual void save() = 0;

    // Reads these tables again, or all if there are none. The request is durable on return. Throws rejected for an unknown table.
    virtual std::vector<std::string> request(std::span<const std::string> names) = 0;
    // Likewise for all tables, but no operator has asked, so a mirror applies the guards of an automatic repair.
    virtual void read_all_again() {}
    // Likewise for one table, and ignores an unknown one.
    virtual void read_again(const table_id& table) = 0;
    // The stream has shown the creation of this table, so it carries all of its rows.
    virtual void created(const table_id& table) = 0;

    // These three need `repair`. They may be called within a transaction, and are durable on return. A root stands for its partitions.
    // Schedules a pass, which replaces an unfinished one and inherits its causes. It ignores an unknown table.
    // After `replaced_table`, the table's changes carry pending_key until the pass begins.
    virtual void repair(const table_id& table, mirror::pass_cause cause, const std::string& reason) = 0;
    // Sends `define`, `drop` or `doubt` before the next change. For `define` without columns, the catalog gives them.
    // If a restart leaves it uncertain whether edits have arrived, a pass replaces them.
    virtual void announce(events::table_definition table, mirror::marker content) = 0;
    // The stream cannot follow the table. A pass is tried after a pause, which grows.
    virtual void set_aside(const table_id& table, const std::string& reason) = 0;

    // Serves the actions `status` and `repair` of the control `tables`. Throws rejected for a repair of an unknown table.
    virtual mirror::report exchange(const mirror::report& request) = 0;
    // For a drain: only a comparison that is due now still begins.
    virtual void end_schedule() noexcept = 0;

    // While this is true, a query that locks a captured table in another session can wait for ever behind an ALTER TABLE.
    virtual bool holds_locks() const noexcept = 0;
    // All markers and rows have been pushed, except those of tables that are set aside.
    virtual bool is_read() const noexcept = 0;
    // All rows are settled, and the record says so.
    virtual bool is_finished() const noexcept = 0;
};

// The references must outlive the engine. It imports an exported snapshot at once, and saves nothing before it is first used.
std::unique_ptr<engine> start_engine(sdk::host_ref host, settings options, capture& source, const events::encoder& encoder,
                                     const backlog& messages, support::interrupter& cancellation);

// A validator for the checkpoint that holds the progress record.
void validate_progress(const std::string& text);

}  // namespace mqb::sqlx::snapshots
