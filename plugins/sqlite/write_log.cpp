#include "write_log.hpp"

#include <algorithm>
#include <utility>

namespace mqb::sqlite {

namespace {

constexpr std::uint64_t least_budget = 1U << 20;
constexpr std::size_t keys_of_a_slice = 2048;
// A transaction is scattered if it writes this many pages, and this multiple of its keys and values.
constexpr std::uint64_t scattered_pages = 32;
constexpr std::uint64_t scattered_amplification = 8;
// In budgets: enough for a log of two rounds, and for merging values that fill their pages badly.
constexpr std::uint64_t needed_room = 16;

// In memory, with the node of the map and what allocators add.
std::uint64_t weight_of(std::string_view key, const stored_entry& entry) noexcept { return 144 + key.size() + entry.value.size(); }

}  // namespace

write_log::write_log(const connection& file, const config& with, bool is_alone)
    : file_(file), page_size_(statement(file, "PRAGMA page_size")().number(0)), max_bytes_(with.max_bytes), cache_bytes_(with.cache_bytes),
      budget_(std::max(with.cache_bytes / 2, least_budget)), is_allowed_(is_alone && with.cache_bytes / 2 >= least_budget) {
    if (statement(file_, "SELECT format FROM mqb_store")().number(0) == logging_format) replay();
    resize_page_cache();
    // Only now, because the limit may have been lowered since the log was written.
    file_.run(sdk::join("PRAGMA max_page_count = ", std::min<std::uint64_t>(max_bytes_ / page_size_, INT32_MAX)));
}

void write_log::in_transaction(const auto& work) const {
    file_.run("BEGIN IMMEDIATE");
    try {
        work();
        file_.run("COMMIT");
    } catch (...) {
        sqlite3_exec(file_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
        throw;
    }
}

void write_log::resize_page_cache() const {
    const std::uint64_t bytes = is_active() ? cache_bytes_ / 2 : cache_bytes_;
    // A page in memory has a head, and allocators round up.
    file_.run(sdk::join("PRAGMA cache_size = ", bytes / (page_size_ + page_size_ / 3)));
}

bool write_log::has_room() const {
    const std::uint64_t pages = statement(file_, "PRAGMA page_count")().number(0) - statement(file_, "PRAGMA freelist_count")().number(0);
    return pages * page_size_ + needed_room * budget_ <= max_bytes_;
}

std::uint64_t write_log::take_written_pages() const noexcept {
    int pages = 0;
    int unused = 0;
    sqlite3_db_status(file_.get(), SQLITE_DBSTATUS_CACHE_WRITE, &pages, &unused, 1);
    return static_cast<std::uint64_t>(pages);
}

void write_log::prepare_for(std::uint64_t bytes) {
    if (bytes > budget_ || (is_due() && !has_room())) {
        merge_all();
    } else if (!is_active() && std::exchange(is_scattered_, false) && has_room()) {
        start();
    }
    while (is_due()) merge_slice();
    announced_bytes_ = bytes;
    (void)take_written_pages();
}

void write_log::start() {
    in_transaction([this] {
        file_.run("CREATE TABLE IF NOT EXISTS mqb_log(number INTEGER PRIMARY KEY, key BLOB, version INTEGER, expires INTEGER, value BLOB)");
        statement(file_, "UPDATE mqb_store SET format = ?1")(logging_format);
    });
    append_.emplace(file_, "INSERT INTO mqb_log VALUES (?1, ?2, ?3, ?4, ?5)");
    row_before_round_ = last_row_;
    credit_ = static_cast<std::int64_t>(budget_);
    resize_page_cache();
}

// Reads as much of the log as the budget allows, merges it, and goes on. The rows stay until the last one is merged.
void write_log::replay() {
    // Another process may be opening the file too, and must not write between two slices.
    const bool was_exclusive = statement(file_, "PRAGMA locking_mode")().bytes(0) == "exclusive";
    file_.run("PRAGMA locking_mode = EXCLUSIVE");
    in_transaction([this] { is_replaying_ = bool(statement(file_, "SELECT 1 FROM sqlite_schema WHERE name = 'mqb_log'")()); });
    while (is_replaying_) {
        {
            const statement rows_after{file_, "SELECT number, key, version, expires, value FROM mqb_log WHERE number > ?1 ORDER BY number"};
            auto row = rows_after(last_row_);
            for (; row && unmerged_bytes_ <= budget_; row.next()) {
                last_row_ = row.number(0);
                const auto added =
                    uncommitted_.emplace(row.bytes(1), stored_entry{std::string(row.bytes(4)), row.number(2), row.number(3)});
                remember(uncommitted_.extract(added.first));
            }
            is_replaying_ = bool(row);
        }
        do { merge_slice(); } while (!unmerged_.empty());
    }
    if (!was_exclusive) file_.run("PRAGMA locking_mode = NORMAL; SELECT format FROM mqb_store");  // a read releases the lock
}

void write_log::merge_slice() {
    const auto first = unmerged_.lower_bound(cursor_);
    auto last = first;
    std::uint64_t weight = 0;
    std::size_t count = 0;
    for (; last != unmerged_.end() && count < keys_of_a_slice && weight < budget_ / 4; ++last, ++count)
        weight += weight_of(last->first, last->second);
    const bool ends_round = last == unmerged_.end();
    const bool ends_log = count == unmerged_.size() && !is_replaying_;
    in_transaction([&] {
        for (auto one = first; one != last; ++one) write_directly(one->first, one->second.version, one->second.expires, one->second.value);
        if (ends_log) {
            file_.run("DROP TABLE mqb_log");
            statement(file_, "UPDATE mqb_store SET format = ?1")(merged_format);
        } else if (ends_round && is_active()) {
            statement(file_, "DELETE FROM mqb_log WHERE number <= ?1")(row_before_round_);
        }
    });
    cursor_ = ends_round ? std::string() : last->first;
    unmerged_.erase(first, last);
    unmerged_bytes_ -= weight;
    credit_ += static_cast<std::int64_t>(weight / 2);
    if (ends_round) {
        row_before_round_ = last_row_;
        credit_ = static_cast<std::int64_t>(budget_);
    }
    if (!ends_log) return;
    append_.reset();
    first_expiry_ = UINT64_MAX;
    resize_page_cache();
}

void write_log::merge_all() {
    while (is_active()) merge_slice();
}

void write_log::write_directly(std::string_view key, std::uint64_t version, std::uint64_t expires, std::string_view value) const {
    if (version == 0) {
        remove_(key);
    } else {
        put_(key, version, expires, value);
    }
}

void write_log::write(std::string_view key, std::uint64_t version, std::uint64_t expires, std::string_view value) {
    if (!append_) return write_directly(key, version, expires, value);
    (*append_)(++last_row_, key, version, expires, value);
    if (expires != 0) first_expiry_ = std::min(first_expiry_, expires);
    const auto entry = uncommitted_.insert_or_assign(std::string(key), stored_entry{std::string(value), version, expires}).first;
    credit_ -= static_cast<std::int64_t>(weight_of(key, entry->second));
}

const stored_entry* write_log::find(std::string_view key) const {
    for (const entry_map* const entries : {&uncommitted_, &unmerged_})
        if (const auto found = entries->find(key); found != entries->end()) return &found->second;
    return nullptr;
}

void write_log::collect(std::string_view prefix, std::string_view from, std::uint64_t now, std::size_t limit, entry_map& into) const {
    for (const entry_map* const entries : {&uncommitted_, &unmerged_}) {
        std::size_t count = 0;
        for (auto one = entries->lower_bound(from); one != entries->end() && one->first.starts_with(prefix) && count < limit; ++one) {
            if (find(one->first) != &one->second || !one->second.is_live_at(now)) continue;
            into.insert(*one);
            ++count;
        }
    }
}

void write_log::remember(entry_map::node_type entry) {
    unmerged_bytes_ += weight_of(entry.key(), entry.mapped());
    auto added = unmerged_.insert(std::move(entry));
    if (added.inserted) return;
    unmerged_bytes_ -= weight_of(added.position->first, added.position->second);
    std::swap(added.position->second, added.node.mapped());  // an assignment could keep the memory of a longer value
}

void write_log::committed() {
    while (!uncommitted_.empty()) remember(uncommitted_.extract(uncommitted_.begin()));
    const std::uint64_t pages = take_written_pages();
    const std::uint64_t bytes = std::exchange(announced_bytes_, 0);
    if (is_allowed_ && !is_active() && bytes != 0 && pages >= scattered_pages)
        is_scattered_ = pages * page_size_ >= scattered_amplification * bytes;
}

}  // namespace mqb::sqlite
