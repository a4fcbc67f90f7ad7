// Recognises a replica set that was restored from a backup, which accepts the resume token of an idle change stream without an error.
//
// A mark is the timestamp of an oplog entry that a majority has stored. Such an entry survives every election, and retention removes it
// only together with all older ones. If it is missing while older ones exist, history was rewritten. 0 is no mark.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

// A router of a sharded cluster has no mark.
inline std::int64_t current_oplog_mark(const client& server) {
    return server.read({{"isMaster", 1}})["lastWrite.majorityOpTime.ts"].number();
}

// Throws server_error if the user may not read the oplog.
inline bool has_lost_oplog_mark(const client& server, std::int64_t mark) {
    const auto first_entry = [&server](const document& filter) {
        const document command{{"find", "oplog.rs"}, {"filter", filter}, {"projection", document{{"ts", 1}}}, {"limit", 1}};
        return server.read_in("local", command)["cursor.firstBatch.0.ts"].number();
    };
    bson_value_t timestamp{};
    timestamp.value_type = BSON_TYPE_TIMESTAMP;
    timestamp.value.v_timestamp = {static_cast<std::uint32_t>(mark >> 32), static_cast<std::uint32_t>(mark)};
    if (first_entry(document{{"ts", document{{"$gte", value(timestamp)}}}}) == mark) return false;
    const std::int64_t oldest = first_entry(document());
    return oldest != 0 && oldest < mark;
}

}  // namespace mqb::mongodb
