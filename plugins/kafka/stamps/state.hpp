// The stamps that an output has committed, and their form as records of a compacted topic.
#pragma once

#include "log_archive.hpp"

#include <mqb/sdk/committed_set.hpp>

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

enum class verdict { fresh, duplicate, below_floor, other_payload, refused, reused_position };

// Only apply() adds to what is committed. The stamps of add() are pending until roll_back(), which also follows a commit.
// Times are in milliseconds since 1970. Threads: one.
class state {
public:
    static constexpr std::size_t max_resident_logs = 4096;

    // Further logs go to a file in `directory`.
    explicit state(std::string directory = {}) : archive_(std::move(directory)) {}
    [[nodiscard]] std::size_t resident_logs() const noexcept { return logs_.size(); }

    // False: the record is damaged, or of a later version.
    [[nodiscard]] bool apply(std::string_view key, std::optional<std::string_view> value);
    void expire(std::uint64_t now_ms);

    // Considers both committed and pending stamps.
    [[nodiscard]] verdict judge(const sdk::stamp& stamp);
    // The log is known, but only in other incarnations.
    [[nodiscard]] bool is_new_incarnation(const sdk::stamp& stamp);
    [[nodiscard]] std::size_t id_count() const noexcept { return ids_.size() + pending_ids_.size(); }

    void add(const sdk::stamp& stamp);
    // If the redelivery of a refused message were written, a replay of its dead letter would repeat it.
    void add_refusal(const sdk::stamp& stamp);
    const sdk::committed_set& mark_reused(const sdk::stamp& stamp);
    // The records that commit the pending stamps and delete expired ids.
    [[nodiscard]] std::vector<state_record> changes(std::uint64_t now_ms) const;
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
    using id_index = boost::unordered_flat_set<const id_entry*, by_id, by_id>;
    using group_key = std::pair<std::uint64_t, std::uint64_t>;  // the expiry, and a hash of the record's value
    using log_map = std::map<std::string, sdk::committed_set, std::less<>>;

    static id_entry entry_of(const sdk::stamp& stamp);
    static std::string encode_key(group_key key);
    const std::string& key_of_log(char tag, const sdk::stamp& stamp);
    void make_room();
    // Valid until the next call.
    const sdk::committed_set* find_log(char tag, const sdk::stamp& stamp);
    sdk::committed_set& pending_log(char tag, const sdk::stamp& stamp);
    bool apply_log(std::string_view key, std::optional<std::string_view> value);
    bool apply_ids(std::string_view key, std::optional<std::string_view> value);
    void forget(group_key key);

    log_map logs_;  // takes precedence over archive_
    log_archive archive_;
    std::map<group_key, std::vector<id_entry>> id_groups_;  // one for each record
    id_index ids_;                                          // points into id_groups_
    std::set<group_key> expired_;                           // forgotten, but still without a tombstone

    log_map pending_logs_;
    std::deque<id_entry> pending_entries_;
    id_index pending_ids_;
    std::chrono::milliseconds pending_retention_{};
    std::string key_buffer_;
};

}  // namespace mqb::kafka::stamps
