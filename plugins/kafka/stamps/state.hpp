// The stamps that an output has committed, and their form as records of a compacted topic.
#pragma once

#include "id_index.hpp"
#include "log_archive.hpp"

#include <mqb/sdk/stamp_marks.hpp>
#include <mqb/sdk/stamp_verdict.hpp>

#include <boost/unordered/unordered_flat_set.hpp>

#include <deque>
#include <set>
#include <vector>

namespace mqb::kafka::stamps {

// Integers are little-endian. A new layout needs a new first byte, at which older versions stop.
//
//   key                                value
//   'L' log-size:u16 log incarnation   a committed_set of the written messages
//   'R' log-size:u16 log incarnation   a committed_set of the refused ones
//   'I' expiry-ms:u64 hash:u64         (id:16-bytes digest:u64)+, or a tombstone once they have expired
//   'T'                                empty; written by each host that takes over
struct state_record {
    std::string key;
    std::optional<std::string> value;
};

inline constexpr std::string_view takeover_key = "T";

// Nothing: it is not the key of a record of ids.
std::optional<id_group> id_group_of(std::string_view key);

using verdict = sdk::stamp_verdict;

// Only apply() adds to what is committed. The stamps of add() are pending until roll_back(), which also follows a commit.
// Times are in milliseconds since 1970. Threads: one.
class state {
public:
    static constexpr std::size_t max_resident_logs = 4096;

    // Further logs, and the ids of `topic`, go to files in `directory`.
    explicit state(const std::string& directory = {}, std::string topic = {})
        : directory_(directory), archive_(directory), ids_(directory, std::move(topic)) {}
    [[nodiscard]] id_index& ids() noexcept { return ids_; }
    [[nodiscard]] std::size_t resident_logs() const noexcept { return logs_.size(); }

    // False: the record is damaged, or of a later version.
    [[nodiscard]] bool apply(std::string_view key, std::optional<std::string_view> value);
    void expire(std::uint64_t now_ms) noexcept { now_ms_ = now_ms; }
    void clear();

    // For a route that keeps no dead letters of refused messages.
    void retry_refused() noexcept { retries_refused_ = true; }
    // Considers both committed and pending stamps.
    [[nodiscard]] verdict judge(const sdk::stamp& stamp);
    // The log is known, but only in other incarnations.
    [[nodiscard]] bool is_new_incarnation(const sdk::stamp& stamp);
    [[nodiscard]] bool has_logs() const noexcept { return !logs_.empty(); }
    // Null if the log is unknown. Valid until the next call.
    [[nodiscard]] const sdk::committed_set* find_written(const sdk::stamp& stamp);
    // The names and incarnations of its logs, under all readers.
    [[nodiscard]] std::set<std::pair<std::string, std::string>> logs_of(std::string_view source) const;
    // The stamp's own log, unless only other readers of its source have written; then that of the furthest.
    [[nodiscard]] std::string stored_log_of(const sdk::stamp& stamp);

    // Stores an empty set for the log.
    void add_reader(const sdk::stamp& stamp);
    void add(const sdk::stamp& stamp, sdk::log_progress* progress = nullptr);
    // If the redelivery of a refused message were written, a replay of its dead letter would repeat it.
    void add_refusal(const sdk::stamp& stamp, const sdk::log_progress* progress = nullptr);
    const sdk::committed_set& mark_reused(const sdk::stamp& stamp);
    // The records that commit the pending stamps and delete expired ids.
    [[nodiscard]] std::vector<state_record> changes(std::uint64_t now_ms);
    void roll_back() noexcept;

private:
    struct id_entry {
        sdk::stamp_hash id;
        std::uint64_t digest;
    };
    struct by_id {
        std::size_t operator()(const id_entry* entry) const noexcept { return mqb_get_le(entry->id.data(), 8); }
        bool operator()(const id_entry* left, const id_entry* right) const noexcept { return left->id == right->id; }
    };
    using log_map = std::map<std::string, sdk::committed_set, std::less<>>;

    sdk::claim_state state_of(const sdk::id_claim& claim);
    static std::string encode_key(id_group key);
    const std::string& key_of_log(char tag, const sdk::stamp& stamp);
    void make_room();
    // Valid until the next call.
    const sdk::committed_set* find_log(char tag, const sdk::stamp& stamp);
    sdk::committed_set& pending_log(char tag, const sdk::stamp& stamp);
    bool apply_log(std::string_view key, std::optional<std::string_view> value);
    bool apply_ids(std::string_view key, std::optional<std::string_view> value);

    std::string directory_;
    log_map logs_;  // takes precedence over archive_
    log_archive archive_;
    id_index ids_;
    std::uint64_t now_ms_ = 0;
    bool retries_refused_ = false;

    log_map pending_logs_;
    std::deque<id_entry> pending_entries_;
    boost::unordered_flat_set<const id_entry*, by_id, by_id> pending_ids_;
    std::chrono::milliseconds pending_retention_{};
    std::string key_buffer_;
};

}  // namespace mqb::kafka::stamps
