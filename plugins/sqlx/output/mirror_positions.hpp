// Records in a mirror how far each table has followed its source, so that a redelivered change is not applied twice.
#pragma once

#include "mirror_logs.hpp"

#include <unordered_map>
#include <unordered_set>

namespace mqb::sqlx {

// A copy that is under way makes up for a missing row, but not for what has happened to the whole table.
enum class doubt_kind : std::uint8_t { row, table };

// A stream is the changes that reach one table in order: those of the route's own capture, or those of one Kafka partition.
// A position is the `cdc.position` in the first case and the offset in the second, because a producer may have reordered the changes.
// Invariant: every change of a stream between its stored positions is applied, because both are written in one transaction.
// Before a change behind the last position is applied, the stream is reset, so that the following ones are applied too.
// A source that was restored or recreated reuses positions. Its changes are newer than any applied one, and are never skipped.
// The markers of the route's own capture can stand among redelivered changes, so they are never skipped and move no position.
// A change that belongs to no stream is always applied. Threads: one.
class mirror_positions {
public:
    static constexpr std::string_view table_name = mirror_table_name;
    static constexpr std::string_view recreated_table = "it was dropped and has been created again, so it lacks its earlier rows";

    mirror_positions(const sdk::context& context, bool trusts_topic_order);
    // Whether the route lets it follow the logs of its source. With exactly once, the stamps do that.
    bool can_follow_logs() const noexcept { return is_ordered_ && applies_redeliveries_ && !is_replay_; }
    // `logs` must outlive it.
    void follow(mirror_logs& logs) noexcept { logs_ = &logs; }

    // Creates the table of positions, and forgets those that the previous connection may not have committed.
    void open(connection& database);
    // False: the table has this change already. Throws rejected for an outdated replay, or for a change that the route itself caused.
    bool admit(const outgoing& item, const table_description& table, batch_writer& writer);
    // Whether the change that was admitted last would have been recognized as a repeat.
    bool excludes_repeats() const noexcept { return stream_ != nullptr && is_ordered_ && !is_replay_ && !is_late_; }
    // Adds the position of the change that was admitted last.
    void record(const outgoing& item, bulk& batch);
    // For a change that needs no row. True: its position is committed, so add a skipped row for it.
    bool pass(const outgoing& item, batch_writer& writer);
    // For a table that was just created or dropped. Returns whether it had positions.
    bool forget(const table_id& table, connection& database);
    // Whether the table has a later change than this marker, which was admitted last.
    bool is_ahead_of(const outgoing& item) const;
    bool is_replay() const noexcept { return is_replay_; }
    // For the table of the current message. It warns if `doubt` does not take it.
    void report_doubt(std::string_view table, std::string_view reason) const;

    // Puts the table of the current message in doubt. False: the message names no source table.
    std::function<bool(std::string_view reason, doubt_kind)> doubt = [](std::string_view, doubt_kind) { return false; };

private:
    // How far a stream is applied, as stored.
    struct progress {
        std::string first_position, last_position;
        std::string capture_position;  // the highest `cdc.position` of a Kafka partition; a space and its record_fingerprint() may follow
        std::string message_id;        // of the last change; a step can make several messages of it
        std::int64_t newest_time = 0;
    };
    struct stream {
        std::string id, table, source, source_table;
        progress applied;
        std::shared_ptr<const row_shape> upsert;  // null until `applied` is read
        bool is_partition = false;
    };

    stream* stream_of(const outgoing& item, const table_id& table);
    void compare_sources(const outgoing& item, const stream& state, connection& database) const;
    static void load(stream& state, connection& database);
    static void reset(stream& state, connection& database);
    bool is_covered(std::string_view position, std::string_view last) const;
    bool is_applied(const stream& state) const;
    bool is_late_record(const outgoing& item, const table_description& table);
    bool admit_late_record(const table_description& table);
    void report_skip();
    std::size_t fingerprint() const;

    sdk::host_ref host_;
    std::string route_, path_;
    mirror_logs* logs_ = nullptr;
    std::unordered_map<std::string, stream> streams_;
    std::unordered_set<std::size_t> recent_rows_, earlier_rows_;  // fingerprints of the latest changes without a time
    // Of the current change.
    stream* stream_ = nullptr;
    std::string name_, position_, capture_position_, message_id_;
    std::optional<std::int64_t> time_;
    bool is_late_ = false;  // a new Kafka record with an old `cdc.position`

    bool is_ordered_, applies_redeliveries_, is_replay_, trusts_topic_order_, has_stamps_;
    bool has_warned_ = false, has_reported_skip_ = false, has_reported_late_ = false;
};

}  // namespace mqb::sqlx
