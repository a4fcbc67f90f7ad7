#include "id_index.hpp"

#include <filesystem>

namespace mqb::kafka::stamps {

namespace {

// A change is an entry to insert, or an id to delete. The backlog is ordered by the id's first byte and then by arrival, so that both
// filling and applying it stay within the page cache. A new schema needs a new file name.
constexpr const char* index_schema = R"(
    CREATE TABLE IF NOT EXISTS ids(id BLOB PRIMARY KEY, digest BLOB, expiry INTEGER) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS records(expiry INTEGER, hash INTEGER, entries BLOB, PRIMARY KEY(expiry, hash));
    CREATE TABLE IF NOT EXISTS backlog(place INTEGER PRIMARY KEY, change BLOB, expiry INTEGER);
    CREATE TABLE IF NOT EXISTS anchor(topic BLOB PRIMARY KEY, record_offset, expiry, hash, follows_logs, backlog_sequence))";
constexpr unsigned backlog_sequence_bits = 48;
constexpr std::size_t max_unsaved_changes = 131'072;
constexpr std::chrono::seconds max_unsaved_time{10};

}  // namespace

id_index::id_index(const std::string& directory, std::string topic)
    : path_(directory.empty() ? "" : directory + "/ids.sqlite"), topic_(std::move(topic)) {}

void id_index::open_database() {
    database_ = std::make_unique<id_database>(path_);
    database_->run_script(index_schema);
    unsaved_changes_ = 0;
}

void id_index::open() {
    if (database_ && !database_->has_failed()) return;
    database_.reset();
    anchor_.reset();
    if (!std::filesystem::exists(path_)) return;
    open_database();
    if (const auto row = database_->run("SELECT * FROM anchor WHERE topic = ?", topic_)) {
        anchor_ = id_anchor{static_cast<std::int64_t>(row.number(1)), {row.number(2), row.number(3)}, row.number(4) != 0};
        backlog_sequence_ = row.number(5);
    }
    if (!anchor_) clear();
}

void id_index::clear() {
    if (database_) database_->remove_file();
    database_.reset();
    anchor_.reset();
}

void id_index::save() {
    if (!anchor_ || unsaved_changes_ == 0 || database_->has_failed()) return;
    database_->run("REPLACE INTO anchor VALUES(?, ?, ?, ?, ?, ?)", topic_, static_cast<std::uint64_t>(anchor_->offset),
                   anchor_->group.expiry_ms, anchor_->group.hash, static_cast<std::uint64_t>(anchor_->follows_logs), backlog_sequence_);
    database_->save();
    unsaved_changes_ = 0;
    next_save_ = std::chrono::steady_clock::now() + max_unsaved_time;
}

void id_index::save_if_due() {
    if (unsaved_changes_ >= max_unsaved_changes || std::chrono::steady_clock::now() >= next_save_) save();
}

void id_index::insert(id_group group, std::string_view entries) {
    if (!database_) {
        open_database();
        // Another process may have filled the file since open().
        database_->run_script("DELETE FROM ids; DELETE FROM records; DELETE FROM backlog; DELETE FROM anchor");
    }
    erase(group);
    database_->run("INSERT INTO records VALUES(?, ?, ?)", group.expiry_ms, group.hash, entries);
    for (; !entries.empty(); entries.remove_prefix(id_entry_size)) submit(entries.substr(0, id_entry_size), group.expiry_ms);
}

void id_index::erase(id_group group) {
    if (!database_) return;
    if (const auto row = database_->run("SELECT entries FROM records WHERE expiry = ? AND hash = ?", group.expiry_ms, group.hash)) {
        for (std::string_view entries = row.bytes(0); entries.size() >= id_entry_size; entries.remove_prefix(id_entry_size))
            submit(entries.substr(0, id_size), group.expiry_ms);
    } else {
        return;
    }
    database_->run("DELETE FROM records WHERE expiry = ? AND hash = ?", group.expiry_ms, group.hash);
}

void id_index::submit(std::string_view change, std::uint64_t expiry_ms) {
    if (!is_loading_) return apply(change, expiry_ms);
    const std::uint64_t bucket = static_cast<unsigned char>(change.front());
    const std::uint64_t place = (bucket << backlog_sequence_bits) | ++backlog_sequence_;
    database_->run("INSERT INTO backlog VALUES(?, ?, ?)", place, change, expiry_ms);
    ++unsaved_changes_;
}

// An id may be used again before its expired record is deleted.
void id_index::apply(std::string_view change, std::uint64_t expiry_ms) {
    if (change.size() == id_entry_size)
        database_->run("REPLACE INTO ids VALUES(?, ?, ?)", change.substr(0, id_size), change.substr(id_size), expiry_ms);
    else
        database_->run("DELETE FROM ids WHERE id = ? AND expiry = ?", change, expiry_ms);
    ++unsaved_changes_;
}

bool id_index::finish_loading() {
    std::optional<std::uint64_t> last_place;
    if (database_) {
        for (auto row = database_->run("SELECT place, change, expiry FROM backlog ORDER BY place LIMIT 4096"); row; row.next()) {
            apply(row.bytes(1), row.number(2));
            last_place = row.number(0);
        }
    }
    if (last_place) database_->run("DELETE FROM backlog WHERE place <= ?", *last_place);
    is_loading_ = last_place.has_value();
    return !is_loading_;
}

std::optional<std::string> id_index::digest_of(std::string_view id, std::uint64_t now_ms) {
    if (!database_) return std::nullopt;
    const auto row = database_->run("SELECT digest FROM ids WHERE id = ? AND expiry >= ?", id, now_ms);
    if (!row) return std::nullopt;
    return std::string(row.bytes(0));
}

std::vector<id_group> id_index::expired_groups(std::uint64_t now_ms, std::size_t max_ids) {
    std::vector<id_group> groups;
    if (!database_) return groups;
    auto row = database_->run("SELECT expiry, hash, length(entries) FROM records WHERE expiry < ? ORDER BY expiry", now_ms);
    for (std::size_t ids = 0; row && ids < max_ids; row.next()) {
        groups.push_back({row.number(0), row.number(1)});
        ids += row.number(2) / id_entry_size;
    }
    return groups;
}

}  // namespace mqb::kafka::stamps
