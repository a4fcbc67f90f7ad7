// With `repair`: announces changed columns and removed tables at their place in the stream, which the catalog is ahead of.
#pragma once

#include "records.hpp"
#include "snapshot/engine.hpp"
#include "table_shape.hpp"

namespace mqb::sqlx {

// A table as the mirror has it.
struct laid_out_table {
    table_id id;
    table_id root = {};
    std::uint64_t oid = 0;
    column_layout layout = {};
    std::vector<std::string> leftovers = {};  // former columns whose drop is not announced yet
    bool is_removed = false;                  // and announced as such
    std::uint64_t successor = 0;              // the OID of an unpublished table that has taken its name, once that is announced
};

// A difference between the catalog and the mirror is announced before the first change that shows it, or else when the stream passes the
// position at which the catalog was read. Columns that fit neither state cause a pass.
// Invariant: the record is saved after the engine has the announcement, so a crash can repeat one but not lose it.
// Threads: one. Errors: as for connection and checkpoint.
class layout_watch {
public:
    // For one connection. The references must outlive it.
    layout_watch(const capture_config& settings, connection& database, capture_record& record);

    // For two successive readings of the catalog. save() must follow.
    void note_catalog(const published_table& table, const table_shape& before, const table_shape& after, snapshots::engine& engine);
    // Notices the tables that are not among these.
    void note_captured(std::span<const published_table> captured, snapshots::engine& engine);
    // For a description in the stream, after note_catalog() if the table is still captured under that name.
    void follow(const relation& table, snapshots::engine& engine);
    // Call it between transactions.
    void reach(lsn position, snapshots::engine& engine);
    // Also to the tables that the source no longer has, so that the mirror keeps what a restored source lacks.
    void announce_to_all(const mirror::marker& notice, snapshots::engine& engine) const;
    // Whether a table of this name has been captured, itself or through its partitions.
    bool knows(const table_id& table) const;
    bool is_waiting() const noexcept { return !readings_.empty(); }
    void save();

    // True while the source may turn out to be restored. A missing column is then dropped only when the stream reaches the catalog.
    std::function<bool()> defers_drops = [] { return false; };

private:
    struct reading {
        lsn position = 0;
        std::optional<column_layout> layout;  // nothing: the table is not captured
    };

    void await(const std::string& name, std::optional<column_layout> layout);
    void edit_columns(laid_out_table& table, const column_layout& layout, snapshots::engine& engine);
    void skip_to(laid_out_table& table, const column_layout& layout);
    void announce_removal(laid_out_table& table, snapshots::engine& engine);
    void leave_root(const laid_out_table& table, snapshots::engine& engine) const;

    const capture_config& settings_;
    connection& database_;
    capture_record& record_;
    std::map<std::string, laid_out_table> tables_;  // by quoted name, as are the readings
    std::map<std::string, reading> readings_;       // that the stream has not reached
    bool is_changed_ = false;
};

}  // namespace mqb::sqlx
