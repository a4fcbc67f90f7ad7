#include "oplog_mark.hpp"

namespace mqb::mongodb {

std::int64_t current_oplog_mark(const client& server) { return server.read({{"isMaster", 1}})["lastWrite.majorityOpTime.ts"].number(); }

bool has_lost_oplog_mark(const client& server, std::int64_t mark) {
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
