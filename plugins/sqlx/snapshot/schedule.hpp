// Decides which tables a snapshot reads and in which order, and keeps the progress record.
#pragma once

#include "engine.hpp"
#include "progress.hpp"
#include "references.hpp"

namespace mqb::sqlx::snapshots {

// Work is saved as soon as it is added, and removed from the record only when its rows are settled. The record can therefore cause a row
// to be read twice, but never to be left out. Tables are named by table_id::text(). Threads: one. Errors: as for the capture.
class schedule {
public:
    // The references must outlive it.
    schedule(sdk::host_ref host, const settings& options, capture& source);

    // Compares the captured tables with the record. If it returns true, plan() must follow.
    bool list_tables();
    // Reads the table from its start. plan() must follow.
    void request(const std::string& table);
    // Orders the unread tables and saves the record.
    void plan(const references& keys);
    // The tables that have this name, with or without a schema; all tables for an empty name.
    std::vector<std::string> tables_named(const std::string& name) const;
    // The stream carries all rows of the table. plan() must follow.
    void skip(const std::string& table);

    const table_progress* find(const std::string& table) const;
    bool has_unread_rows() const;
    bool is_listed() const noexcept { return is_listed_; }
    // The unread tables, of which the first is the current one.
    const std::vector<std::string>& queue() const noexcept { return queue_; }
    const table_progress& current() const { return journal_.pushed().at(queue_.front()); }

    // Ends the current table's pending state. False while the rows of its parents are not settled.
    bool begin_current();
    // Starts the current table again if its key has changed.
    void use_key(const std::vector<std::string>& names, const std::string& types);
    // As journal::mark, for the current table.
    void mark(std::string after, std::uint64_t end);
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
    broker::pace saved_;
    std::uint64_t sequence_ = 0, max_sequence_ = 0;
    bool has_record_ = false, is_listed_ = false, is_changed_ = false;
};

}  // namespace mqb::sqlx::snapshots
