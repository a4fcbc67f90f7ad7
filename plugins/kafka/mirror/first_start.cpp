#include "first_start.hpp"

#include "../admin.hpp"

namespace mqb::kafka::mirror {

first_start::first_start(sdk::host_ref host, const client& consumer, const config& source, const std::map<std::string, int>& partitions)
    : host_(host), consumer_(consumer), source_(source), partitions_(rd_kafka_topic_partition_list_new(0)) {
    for (const auto& [topic, count] : partitions) rd_kafka_topic_partition_list_add_range(partitions_.get(), topic.c_str(), 0, count - 1);
}

bool first_start::is_due() const {
    if (partitions_->cnt == 0) return false;
    const partition_list stored = committed_offsets(consumer_, *partitions_, source_.connect_timeout_ms);
    const std::span entries(stored->elems, static_cast<std::size_t>(stored->cnt));
    return std::ranges::all_of(entries, [](const auto& entry) { return entry.offset < 0; });
}

std::int64_t first_start::resolve(rd_kafka_topic_partition_t& entry) const {
    const int timeout_ms = source_.connect_timeout_ms;
    std::int64_t low = 0;
    std::int64_t high = 0;
    if (const auto error = rd_kafka_query_watermark_offsets(consumer_.get(), entry.topic, entry.partition, &low, &high, timeout_ms))
        throw sdk::disconnected("start: topic \"", entry.topic, "\", partition ", entry.partition, ": ", rd_kafka_err2str(error));
    if (source_.start != "latest") set_start(consumer_, entry, source_.start_position(), timeout_ms);
    if (entry.offset < 0) entry.offset = high;  // also for a time after the last record
    return entry.offset - low;
}

rd_kafka_resp_err_t first_start::send(const rd_kafka_topic_partition_list_t& offsets) const {
    const queue responses = consumer_.new_queue();
    if (const auto error = rd_kafka_commit_queue(consumer_.get(), &offsets, responses.get(), nullptr, nullptr)) return error;
    const event response(rd_kafka_queue_poll(responses.get(), source_.connect_timeout_ms));
    return response ? rd_kafka_event_error(response.get()) : RD_KAFKA_RESP_ERR__TIMED_OUT;
}

void first_start::commit(const start_offsets& takeover, gap_tracker& gaps) {
    const partition_list offsets(rd_kafka_topic_partition_list_new(0));
    std::int64_t skipped = 0;
    for (const auto& entry : std::span(partitions_->elems, static_cast<std::size_t>(partitions_->cnt))) {
        if (takeover.contains({entry.topic, entry.partition})) continue;
        // The commit erases the evidence of a group that has lost its offsets.
        gaps.note_no_group_offset({entry.topic, entry.partition, {}, broker::position_ids(entry.topic)});
        skipped += resolve(*rd_kafka_topic_partition_list_add(offsets.get(), entry.topic, entry.partition));
    }
    if (offsets->cnt == 0) return;
    const rd_kafka_resp_err_t error = send(*offsets);
    if (error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID) {
        host_.warning("start has no effect, because the group already has members");
        return;
    }
    if (error) throw sdk::disconnected("start: cannot commit the first offsets: ", rd_kafka_err2str(error));
    if (skipped > 0) host_.warning("the group has no offsets yet, so start: ", *source_.start, " skips up to ", skipped, " records");
}

}  // namespace mqb::kafka::mirror
