#include "rewind_watch.hpp"

#include "access.hpp"
#include "sql/source_lineage.hpp"

#include <sstream>

namespace mqb::sqlx {

namespace {

constexpr std::string_view unknown_start = "0";

// The server's WAL ended here or earlier when it started: where its recovery ended, or else behind its latest checkpoint.
// Nothing if a hosted server withholds these functions.
std::optional<lsn> max_start_position(connection& database) {
    constexpr lsn max_checkpoint_size = 256;
    const statement query = database.sql("SELECT coalesce(pg_last_wal_replay_lsn(), checkpoint_lsn)::text FROM pg_control_checkpoint()");
    const text_rows found = database.optional_rows(query);
    const std::optional<lsn> start = found.empty() ? std::nullopt : parse_lsn(found[0][0]);
    if (!start) return {};
    return std::min(*start + max_checkpoint_size, flushed_position(database));
}

}  // namespace

rewind_watch::rewind_watch(capture_record& record, std::string_view publication)
    : record_(record), publication_hash_(folded_id(sdk::id_from_text(publication).data())) {}

bool rewind_watch::has_lost_slot(const replication_slot::state& slot) {
    return slot.follows_loss || (slot.needs_snapshot && !record_.load().empty());
}

// A restored backup has no slots, and may have passed the saved position since. Only a server that has kept running rules that out.
bool rewind_watch::may_be_rewound(connection& database, const replication_slot::state& slot, const stream_order& order) {
    server_start_ = server_start_of(database);
    if (server_start_.empty()) server_start_ = unknown_start;
    std::uint32_t timeline = 0;
    lsn position = 0;
    std::string start;
    std::uint64_t publication_hash = 0;
    last_commit_ = 0;
    awaits_repeat_ = is_behind_ = false;
    std::istringstream(record_.load()) >> timeline >> position >> start >> last_commit_ >> last_time_us_ >> publication_hash;
    if (publication_hash != publication_hash_) last_commit_ = 0;  // this publication may omit that transaction
    if (start == server_start_ && start != unknown_start) return false;
    const std::optional<lsn> wal_end = position > 0 ? max_start_position(database) : std::nullopt;
    is_behind_ = position > 0 && (wal_end.value_or(position) < position || order.timeline_at(position - 1) != timeline);
    const bool is_suspect = is_behind_ || (position > 0 && !wal_end) || (has_lost_slot(slot) && !slot.was_invalidated);
    if (is_suspect) last_commit_ = 0;
    awaits_repeat_ = last_commit_ != 0 && slot.position <= last_commit_;
    return is_suspect;
}

void rewind_watch::note_transaction(lsn commit, std::int64_t time_us) noexcept {
    if (commit == last_commit_ && time_us == last_time_us_) awaits_repeat_ = false;
    if (awaits_repeat_ || commit <= last_commit_) return;
    last_commit_ = commit;
    last_time_us_ = time_us;
}

bool rewind_watch::has_diverged(lsn position) noexcept {
    if (!awaits_repeat_ || position <= last_commit_) return false;
    awaits_repeat_ = false;
    last_commit_ = 0;
    return true;
}

void rewind_watch::save(lsn position, const stream_order& order) {
    if (awaits_repeat_) return;
    record_.save(sdk::join(order.timeline_at(position - 1), ' ', position, ' ', server_start_, ' ', last_commit_, ' ', last_time_us_, ' ',
                           publication_hash_));
    saved_commit_ = last_commit_;
}

}  // namespace mqb::sqlx
