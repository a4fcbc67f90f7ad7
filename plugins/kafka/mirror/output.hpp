// Decides where a mirror's output writes each record.
#pragma once

#include "copy_witness.hpp"
#include "group_sync.hpp"
#include "link.hpp"
#include "origin.hpp"
#include "topic_sync.hpp"

namespace mqb::kafka::mirror {

// The views are into the message.
struct source_position {
    std::string_view cluster, topic, origin;
    std::int32_t partition = -1;
    std::int64_t offset = -1;
};
// Throws rejected if the message lacks the input's metadata.
source_position position_of(sdk::message_view message);

// Threads: one.
class output {
public:
    output(const sdk::context& context, const config& target);

    void open(const client& producer);
    void close() noexcept;
    void serve(const client& producer);

    // True: the record came from the target, and is not written.
    bool skips(const source_position& record);
    // Valid until the next call. Empty: the record's headers stay as they are.
    std::string_view origin_of_copy(const source_position& record);
    // Returns the partition count of the target topic, once the producer sees the record's partition in it.
    int prepare(const source_position& record, const client& producer);
    // For each record that the target has confirmed.
    void note_copy(sdk::message_view message, const rd_kafka_message_t& copy);

private:
    const hop& hop_of(const source_position& record);
    group_sync* groups();

    const sdk::host_ref host_;
    const config& target_;
    const bool drains_;
    link link_;
    std::optional<topic_sync> topics_;  // none in a replay, which writes to existing topics
    std::string target_cluster_;
    std::optional<config> group_source_;
    std::optional<group_sync> groups_;              // outlives reconnections
    std::map<std::string, hop, std::less<>> hops_;  // by source topic
    std::optional<copy_witness> witness_;           // none in a replay
    std::string origin_;
    bool has_skipped_ = false;
};

}  // namespace mqb::kafka::mirror
