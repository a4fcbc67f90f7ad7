// How far a table has followed its source.
#pragma once

#include "incoming.hpp"

namespace mqb::clickhouse::mirroring {

// The last message from the route's own capture, or from one Kafka partition.
struct stream_position {
    std::string partition = {};  // empty for a capture
    std::string source = {};
    std::string position = {};  // sorts in delivery order
    std::string message_id = {};
    std::int64_t newest_time_ms = 0;
};

// Nothing for a message that is applied whenever it arrives, such as a snapshot row or a marker of the route's own capture.
std::optional<stream_position> position_of(sdk::message_view message, const changes::change& change);

// ClickHouse has no transaction for rows and their positions. So this record is stored before each insert, and `positions` counts only if
// the table `witness` has a row with `witness_version`. Otherwise `earlier_positions` does. Without a witness, they count at once.
struct table_progress {
    std::string route = {};
    std::string schema = {}, table = {};  // in the source
    std::string target = {};
    std::vector<cascade> cascades = {};
    std::vector<stream_position> positions = {}, earlier_positions = {};
    std::string witness = {};
    std::uint64_t witness_version = 0;
    bool has_moved_values = false;  // the insert has a key change that is not safe to repeat
    bool has_table = false;         // it has existed, and the route has not dropped it
    bool has_removed_keys = false;  // by a change that could cascade

    // A later time is never covered, so a restored server or a recreated topic may reuse positions.
    bool covers(const stream_position& message) const;
    void advance(stream_position message);
    // Whether the route's own capture has delivered a change that lies behind this one.
    bool is_past(const changes::change& change) const;
    // Likewise, but on any timeline of PostgreSQL, so that a server which was restored to an earlier time is behind.
    bool is_ahead_of(const changes::change& change) const;
};

std::string encode_progress(const table_progress& progress);
// Throws rejected.
table_progress decode_progress(std::string_view json);

}  // namespace mqb::clickhouse::mirroring
