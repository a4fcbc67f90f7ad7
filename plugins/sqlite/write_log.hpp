// write_log: turns scattered writes to a store into appends, and merges them into the entries later, in the order of their keys.
//
// With random keys, a transaction rewrites one page of mqb_entries for each key. While the log is active, a write is instead a new row of
// the table mqb_log, in the same transaction, and a copy in memory answers reads. Merging goes through that copy in rounds, so that a page
// takes many keys at once. A round makes the rows from before its start obsolete. Replaying the other rows is always right, because the
// entries get no direct writes meanwhile.
//
// Only the process that has the copy can read such a file. So the file has its own format number, until everything is merged.
#pragma once

#include "config.hpp"
#include "connection.hpp"

#include <map>
#include <optional>

namespace mqb::sqlite {

inline constexpr std::uint64_t merged_format = 1;
inline constexpr std::uint64_t logging_format = 2;

struct stored_entry {
    std::string value;
    std::uint64_t version = 0;  // 0: the key is deleted
    std::uint64_t expires = 0;

    [[nodiscard]] bool is_live_at(std::uint64_t now) const noexcept { return version != 0 && (expires == 0 || expires > now); }
};

// Threads: one at a time. Errors: as of connection.
class write_log {
public:
    using entry_map = std::map<std::string, stored_entry, std::less<>>;

    // Merges the log that a crash has left.
    write_log(const connection& file, const config& with, bool is_alone);

    // ---- between transactions ----
    // Starts the log if the last transaction rewrote much more than it changed, and merges what is due.
    void prepare_for(std::uint64_t bytes);
    // Merges a part that takes some milliseconds. The log ends when nothing is left.
    void merge_slice();
    void merge_all();

    // ---- inside a transaction ----
    [[nodiscard]] bool is_active() const noexcept { return append_.has_value(); }
    // To the log if it is active, and otherwise to the entries.
    void write(std::string_view key, std::uint64_t version, std::uint64_t expires, std::string_view value);
    // Null if the entries have the latest state of the key.
    [[nodiscard]] const stored_entry* find(std::string_view key) const;
    // Adds the first `limit` entries with a prefix, from a key on, that are neither deleted nor expired, and possibly later ones.
    void collect(std::string_view prefix, std::string_view from, std::uint64_t now, std::size_t limit, entry_map& into) const;
    // No unmerged entry expires earlier.
    [[nodiscard]] std::uint64_t first_expiry() const noexcept { return first_expiry_; }
    void committed();
    void rolled_back() noexcept { uncommitted_.clear(); }

private:
    void start();
    void replay();
    void remember(entry_map::node_type entry);
    void write_directly(std::string_view key, std::uint64_t version, std::uint64_t expires, std::string_view value) const;
    void in_transaction(const auto& work) const;
    void resize_page_cache() const;
    [[nodiscard]] bool has_room() const;
    [[nodiscard]] bool is_due() const noexcept { return is_active() && (unmerged_bytes_ > budget_ || credit_ < 0); }
    [[nodiscard]] std::uint64_t take_written_pages() const noexcept;

    const connection& file_;
    const std::uint64_t page_size_;
    const std::uint64_t max_bytes_;
    const std::uint64_t cache_bytes_;
    const std::uint64_t budget_;  // the share of the cache that unmerged entries get
    const bool is_allowed_;
    const statement put_{file_, "INSERT OR REPLACE INTO mqb_entries VALUES (?1, ?2, ?3, ?4)"};
    const statement remove_{file_, "DELETE FROM mqb_entries WHERE key = ?1"};
    std::optional<statement> append_;

    entry_map uncommitted_;
    entry_map unmerged_;
    std::uint64_t unmerged_bytes_ = 0;
    std::uint64_t first_expiry_ = UINT64_MAX;
    std::uint64_t last_row_ = 0;
    std::uint64_t row_before_round_ = 0;
    std::string cursor_;  // the round continues at this key
    // Writes use it up and merging restores it at half the rate. That ends a round, and bounds the log, even if few keys are written.
    std::int64_t credit_ = 0;
    std::uint64_t announced_bytes_ = 0;  // of the last call of prepare_for
    bool is_scattered_ = false;
    bool is_replaying_ = false;
};

}  // namespace mqb::sqlite
