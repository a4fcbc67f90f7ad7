// The compacted topic that holds an output's stamps in its partition 0.
#pragma once

#include "../client.hpp"
#include "state_cursor.hpp"

namespace mqb::kafka::stamps {

inline constexpr int max_state_record_size = 8 << 20;

// Also the transactional id. `topic` is empty for a template. Stored state is found by this name, so it never changes.
std::string state_topic_name(std::string_view scope, std::string_view topic);
// True if it was created. Throws bad_config if the brokers would delete its records.
bool require_state_topic(const client& connection, const std::string& name, const config& settings);

// Reads committed records, without a consumer group. Threads: one.
class state_reader {
public:
    state_reader(sdk::host_ref host, const config& settings, const std::string& topic, std::int64_t offset, const broker::doorbell& bell);
    state_reader(const state_reader&) = delete;
    ~state_reader();

    // Nothing: no record has arrived. Throws bad_config for an unreadable one.
    std::optional<state_cursor::result> read_into(state_cursor& target);
    // Since the last call. Transaction markers count too, because compaction can leave millions of them in a row.
    bool has_advanced();

private:
    config config_;
    client client_;
    queue records_;
    topic_handle topic_;
    std::int64_t position_ = RD_KAFKA_OFFSET_INVALID;
};

}  // namespace mqb::kafka::stamps
