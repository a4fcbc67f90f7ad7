// Records in a mirror how far each table has followed its source, so that a redelivered change is not applied twice.
#pragma once

#include "batch_writer.hpp"
#include "outgoing.hpp"

#include <unordered_map>

namespace mqb::sqlx {

// A stream is the changes that reach one table in order: those of the route's own capture, or those of one Kafka partition.
// Invariant: every change of a stream up to its stored position is applied, because both are written in one transaction.
// A source that was restored or recreated reuses positions. Its changes are newer than any applied one, and are never skipped.
// A change that belongs to no stream is always applied. Threads: one.
class mirror_positions {
public:
    static constexpr std::string_view table_name = "mqb_mirror_positions";

    explicit mirror_positions(const sdk::context& context);

    // Creates the table of positions, and forgets those that the previous connection may not have committed.
    void open(connection& database);
    // False: the table has this change already. Throws rejected for an outdated replay, or for a change that the route itself caused.
    bool admit(const outgoing& item, const table_id& table, batch_writer& writer);
    // Whether the change that was admitted last would have been recognized as a repeat.
    bool excludes_repeats() const noexcept { return stream_ != nullptr && is_ordered_ && !is_replay_; }
    // Adds the position of the change that was admitted last.
    void record(const outgoing& item, bulk& batch);
    // For a table that was just created.
    void forget(const table_id& table, connection& database);

private:
    struct stream {
        std::string id, table, source;
        std::string position, message_id;         // of the last change; a middleware can split it into several messages
        std::shared_ptr<const row_shape> upsert;  // null until the stored position is read
        std::int64_t newest_time = 0;
        bool has_advanced = false;  // in this process
    };

    stream* stream_of(const outgoing& item, const table_id& table);
    void load(stream& state, connection& database) const;
    bool is_applied(const stream& state) const;

    sdk::host_ref host_;
    std::string route_, path_;
    std::unordered_map<std::string, stream> streams_;
    // Of the current change.
    stream* stream_ = nullptr;
    std::string name_, position_, message_id_;
    std::optional<std::int64_t> time_;
    bool is_ordered_, input_keeps_position_, is_replay_;
    bool has_warned_ = false, has_reported_skip_ = false;
};

}  // namespace mqb::sqlx
