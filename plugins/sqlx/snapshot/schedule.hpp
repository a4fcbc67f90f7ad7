// Decides which tables a snapshot reads and in which order, and keeps the progress record.
#pragma once

#include "engine.hpp"
#include "progress.hpp"
#include "references.hpp"

namespace mqb::sqlx::snapshots {

std::uint64_t wall_clock_ns();

struct listing_changes {
    std::vector<std::string> added;
    progress former;  // of the tables that are gone or have another identity
    bool lacks_record = false;
};

// Work is saved as soon as it is added, and removed from the record only when its rows are settled. The record can therefore cause a row
// to be read twice, but never to be left out. Tables are named by table_id::text(). Threads: one. Errors: as for the capture.
class schedule {
public:
    // The references must outlive it.
    schedule(sdk::host_ref host, const settings& options, capture& source);

    // Compares the captured tables with the record. If it returns true, plan() must follow.
    bool list_tables();
    listing_changes take_changes() { return std::exchange(changes_, {}); }
    // The captured tables that the record has.
    const std::map<std::string, listed_table>& listing() const noexcept { return listing_; }
    // Reads the table from its start, without a pass. plan() must follow.
    void request(const std::string& table);
    // Orders the unread tables that are not paused, and saves the record.
    void plan(const references& keys, const std::set<std::string>& paused);
    // The tables that have this name, with or without a schema; all tables for an empty name.
    std::vector<std::string> tables_named(const std::string& name) const;
    // The stream carries all rows of the table. plan() must follow.
    void skip(const std::string& table);

    const table_progress* find(const std::string& table) const;
    const table_progress& at(const std::string& table) const { return journal_.pushed().at(table); }
    const table_progress& settled(const std::string& table) const { return journal_.settled().at(table); }
    // As journal::amend. The next save includes these edits.
    void amend(const std::string& table, const std::function<void(table_progress&)>& edit);
    mirror_notes& edit_notes() noexcept;
    const mirror_notes& notes() const noexcept { return notes_; }
    bool has_unread_rows() const;
    bool is_listed() const noexcept { return is_listed_; }
    // The unread tables, of which the first is the current one.
    const std::vector<std::string>& queue() const noexcept { return queue_; }
    const table_progress& current() const { return journal_.pushed().at(queue_.front()); }

    // Ends the current table's pending state. False while the rows of its parents are not settled.
    bool begin_current();
    // Starts the current table again if its key has changed, and returns whether it has.
    bool use_key(const std::vector<std::string>& names, const std::string& types);
    // As in the journal, for the current table. `rows` were pushed since the previous mark.
    void mark(std::string after, std::uint64_t end, std::uint64_t rows);
    void mark_begun(std::uint64_t end) { journal_.mark_begun(queue_.front(), end); }
    // Rows may have moved to this range from the unread part of the table, without appearing in the stream as a whole.
    void add_moved_rows(const std::string& table, const key_range& range);

    // Orders the rows at one place of the stream. It grows across restarts, by the record or else by the clock.
    std::uint64_t next_sequence();

    void settle(std::uint64_t end);
    void save();
    bool is_saved() const noexcept { return journal_.is_settled() && !is_changed_; }

private:
    void replace(const std::string& table, const table_progress& state);
    void adopt(const listed_table& table);
    void report_missing_record() const;

    sdk::host_ref host_;
    const settings& options_;
    capture& source_;
    journal journal_{{}};
    std::vector<std::string> listed_, queue_;
    std::vector<std::string> undelivered_;  // new tables, until plan()
    std::map<std::string, listed_table> listing_;
    listing_changes changes_;
    mirror_notes notes_;
    broker::pace saved_;
    std::uint64_t sequence_ = 0, max_sequence_ = 0;
    bool has_record_ = false, is_listed_ = false, is_changed_ = false;
};

}  // namespace mqb::sqlx::snapshots
