#include "host/state/journal_file.hpp"

#include "host/state/journal_index.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

namespace mqb::state {

namespace {

constexpr std::int64_t journal_page_bytes = 4096;
constexpr std::uintmax_t reserved_disk_bytes = 256U << 20;  // well above the level at which dead letters are refused
constexpr std::uintmax_t max_log_bytes = 32U << 20;
constexpr std::int64_t gap_merge_ms = 10'000;

constexpr const char* journal_settings =
    "PRAGMA page_size = 4096; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
    "PRAGMA journal_size_limit = 8388608; PRAGMA secure_delete = FAST";

// extent has one row: entries before since_ms were never recorded, or have been removed.
constexpr const char* journal_tables = R"(
CREATE TABLE extent (since_ms INTEGER NOT NULL, next_block INTEGER NOT NULL);
CREATE TABLE blocks (id INTEGER PRIMARY KEY, last_ms INTEGER NOT NULL, count INTEGER NOT NULL, entries BLOB NOT NULL);
CREATE TABLE unindexed (block INTEGER PRIMARY KEY, hashes BLOB NOT NULL);
CREATE TABLE runs (first_block INTEGER PRIMARY KEY);
CREATE TABLE postings (bucket INTEGER PRIMARY KEY, hashes BLOB NOT NULL);
CREATE TABLE gaps (from_ms INTEGER NOT NULL, until_ms INTEGER NOT NULL, reason TEXT NOT NULL, omitted INTEGER NOT NULL);
CREATE INDEX gaps_by_end ON gaps (until_ms);
PRAGMA user_version = 1;
)";

std::int64_t sql_number(std::uint64_t number) { return static_cast<std::int64_t>(number); }

bool create_journal_tables(database& file, std::uint64_t since_ms) {
    return file.run(journal_tables) && statement{file, "INSERT INTO extent VALUES (?, 0)"}.bind(1, sql_number(since_ms)).run();
}

}  // namespace

core::result<void> journal_file::append(std::span<const journal_block> blocks, std::span<const journal_gap> gaps,
                                        const journal_limits& limits, std::uint64_t from_ms) {
    // SQLite does not wait for the lock when two processes switch a new file to its write-ahead log.
    constexpr int max_tries = 4;
    for (int tries = 1;; ++tries) {
        auto written = try_append(blocks, gaps, limits, from_ms);
        if (written || !file_) return written;
        const bool may_succeed = file_->is_damaged() || file_->is_busy();
        if (file_->is_damaged() && !file_->is_gone()) {
            for (const char* suffix : {"-wal", "-shm", ""}) ::unlink((path_.string() + suffix).c_str());
            was_replaced_ = true;
        }
        close();
        if (!may_succeed || tries == max_tries) return written;
        std::this_thread::sleep_for(std::chrono::milliseconds{20 * tries});
    }
}

core::result<void> journal_file::try_append(std::span<const journal_block> blocks, std::span<const journal_gap> gaps,
                                            const journal_limits& limits, std::uint64_t from_ms) {
    if (auto opened = open(); !opened) return opened;
    if (auto space = check_space(); !space && !blocks.empty()) return space;
    if (!file_->run("BEGIN IMMEDIATE")) return file_->fault();
    const auto version = file_->number("PRAGMA user_version");
    if (!version) return file_->fault();
    if (*version > journal_version) return core::failure{core::status::retry, path_.string() + ": was written by a later version"};
    if (*version == 0 && !create_journal_tables(*file_, from_ms)) return file_->fault();
    if (was_replaced_ && !add_gap({0, journal_now_ms(), "the journal was damaged, and has been replaced"})) return file_->fault();
    for (const journal_gap& gap : gaps)
        if (!add_gap(gap)) return file_->fault();
    if (!add_blocks(blocks) || !prune(limits) || !file_->run("COMMIT")) return file_->fault();
    was_replaced_ = false;
    return {};
}

core::result<void> journal_file::open() {
    if (file_ && !file_->is_gone()) return {};
    close();
    // Closing a descriptor of the file would release the locks of a search in this process.
    ::mknod(path_.c_str(), S_IFREG | 0600, 0);
    auto opened = database::open(path_, std::chrono::seconds{1});
    if (!opened) return opened.error();
    file_ = std::move(*opened);
    if (!file_->run(journal_settings)) return file_->fault();
    return {};
}

core::result<void> journal_file::check_space() {
    std::error_code error;
    const std::filesystem::space_info disk = std::filesystem::space(path_, error);
    if (disk.available < std::min(reserved_disk_bytes, disk.capacity / 5))
        return core::failure{core::status::retry, path_.string() + ": the file system is almost full"};
    const std::uintmax_t log_bytes = std::filesystem::file_size(path_.string() + "-wal", error);
    if (!error && log_bytes > max_log_bytes && file_->number("PRAGMA wal_checkpoint(TRUNCATE)") != 0)
        return core::failure{core::status::retry, path_.string() + ": another program keeps a transaction open"};
    return {};
}

bool journal_file::add_blocks(std::span<const journal_block> blocks) {
    if (blocks.empty()) return true;
    auto id = file_->number("SELECT next_block FROM extent");
    if (!id) return false;
    statement insert{*file_, "INSERT INTO blocks VALUES (?, ?, ?, ?)"};
    for (const journal_block& block : blocks) {
        insert.bind(1, *id).bind(2, sql_number(block.last_ms)).bind(3, block.count).bind_bytes(4, block.bytes);
        if (!insert.run() || !journal_index{*file_}.add(*id, block.hashes)) return false;
        ++*id;
    }
    return statement{*file_, "UPDATE extent SET next_block = ?"}.bind(1, *id).run();
}

bool journal_file::add_gap(const journal_gap& gap) {
    const auto run_with_gap = [&](statement& query) {
        query.bind(1, sql_number(gap.from_ms)).bind(2, sql_number(gap.until_ms));
        return query.bind_text(3, gap.reason).bind(4, sql_number(gap.omitted)).run();
    };
    statement extend{*file_,
                     "UPDATE gaps SET from_ms = min(from_ms, ?1), until_ms = max(until_ms, ?2), omitted = omitted + ?4 "
                     "WHERE rowid = (SELECT rowid FROM gaps WHERE reason = ?3 AND until_ms >= ?1 - ?5 LIMIT 1)"};
    if (!run_with_gap(extend.bind(5, gap_merge_ms))) return false;
    if (file_->changes() != 0) return true;
    statement insert{*file_, "INSERT INTO gaps VALUES (?, ?, ?, ?)"};
    return run_with_gap(insert);
}

bool journal_file::prune(const journal_limits& limits) {
    const std::int64_t oldest_ms = sql_number(journal_now_ms()) - sql_number(limits.max_age_ms);
    const auto end = file_->number("SELECT next_block FROM extent");
    auto first = file_->number("SELECT coalesce((SELECT id FROM blocks WHERE last_ms >= " + std::to_string(oldest_ms) +
                               " ORDER BY id LIMIT 1), next_block) FROM extent");
    if (!end || !first) return false;
    const std::int64_t max_pages = sql_number(limits.max_bytes) / journal_page_bytes;
    while (remove_before(*first)) {
        const auto pages = file_->number("PRAGMA page_count");
        const auto free_pages = file_->number("PRAGMA freelist_count");
        if (!pages || !free_pages) return false;
        // The next transaction reuses the sixteenth that stays free.
        if (*pages - *free_pages > max_pages - max_pages / 16 && *first < *end) {
            *first += 1 + (*end - *first) / 256;
            continue;
        }
        return *pages <= max_pages || file_->run(("PRAGMA incremental_vacuum(" + std::to_string(*pages - max_pages) + ')').c_str());
    }
    return false;
}

bool journal_file::remove_before(std::int64_t block) {
    const auto last_ms = file_->number("SELECT max(last_ms) FROM blocks WHERE id < " + std::to_string(block));
    if (!last_ms) return false;
    if (*last_ms == 0) return true;
    return statement{*file_, "UPDATE extent SET since_ms = max(since_ms, ? + 1)"}.bind(1, *last_ms).run() &&
           statement{*file_, "DELETE FROM gaps WHERE until_ms < ?"}.bind(1, *last_ms).run() &&
           statement{*file_, "DELETE FROM blocks WHERE id < ?"}.bind(1, block).run() && journal_index{*file_}.remove_before(block);
}

}  // namespace mqb::state
