#include "record_stamper.hpp"

#include "partition_log.hpp"
#include "topic_id.hpp"

#include <mqb/sdk/log_source.hpp>

namespace mqb::kafka {

namespace {

// A topic is assumed not to be deleted, recreated and refilled within this time.
constexpr std::chrono::milliseconds topic_id_trust_period{250};

#if RD_KAFKA_VERSION >= 0x02030000

std::int32_t leader_epoch_of(const rd_kafka_message_t& record) { return rd_kafka_message_leader_epoch(&record); }

#else

std::int32_t leader_epoch_of(const rd_kafka_message_t& /*record*/) { return -1; }

#endif

std::uint64_t zero_if_unknown(std::int64_t value) { return static_cast<std::uint64_t>(std::max<std::int64_t>(value, 0)); }

// A producer may choose the timestamp, so that alone does not tell records apart.
std::uint64_t record_fingerprint(const rd_kafka_message_t& record, std::uint64_t time) {
    const std::uint64_t with_key = sdk::extend_fingerprint(time, {static_cast<const char*>(record.key), record.key_len});
    return sdk::extend_fingerprint(with_key, {static_cast<const char*>(record.payload), record.len});
}

}  // namespace

void record_stamper::assign(const client& consumer, const rd_kafka_topic_partition_list_t& partitions) {
    for (const auto& entry : std::span(partitions.elems, static_cast<std::size_t>(partitions.cnt))) {
        const std::string source = partition_log{entry.topic, entry.partition}.name();
        const std::string name = sdk::join(source, '/', config_.group.value_or(""));
        log& assigned = logs_.try_emplace({entry.topic, entry.partition}, log{name, sdk::reader_flags(source)}).first->second;
        assigned.incarnation = incarnation_of(consumer, entry.topic);
    }
}

std::string record_stamper::incarnation_of(const client& consumer, const std::string& topic_name) {
    const std::string& topic_id = verify_topic(consumer, topic_name, topic_id_trust_period);
    return is_topic_id(topic_id) ? topic_id : consumer.cluster_id();
}

const std::string& record_stamper::verify_topic(const client& consumer, const std::string& name, broker::clock::duration max_age) {
    topic& known = topics_[name];
    if (!known.id.empty() && broker::clock::now() - known.verified_at < max_age) return known.id;
    std::string id = fetch_topic_id(consumer, name, config_.connect_timeout_ms);
    if (!known.id.empty() && id != known.id) throw sdk::disconnected("the topic \"", name, "\" was recreated; reconnecting to read it");
    known = {std::move(id), broker::clock::now()};
    return known.id;
}

void record_stamper::select(const client& consumer, const partition& source) {
    current_ = &logs_.at({source.topic, source.number});
    if (current_->lane == source.lane) return;
    verify_topic(consumer, source.topic, topic_id_trust_period);
    current_->lane = source.lane;
    current_->previous = {};
}

sdk::log_position record_stamper::stamp(const client& consumer, const rd_kafka_message_t& record, const partition& source,
                                        sdk::added_message message) {
    if (current_ == nullptr || current_->lane != source.lane) select(consumer, source);
    sdk::log_position begin(zero_if_unknown(leader_epoch_of(record)), zero_if_unknown(record.offset));
    const sdk::log_position end = begin.next();
    const sdk::log_position previous = std::exchange(current_->previous, end);
    if (end <= previous || end.low <= previous.low)
        verify_topic(consumer, source.topic, {});
    else if (previous != sdk::log_position{})
        begin = previous;
    const std::uint64_t time = zero_if_unknown(rd_kafka_message_timestamp(&record, nullptr));
    const std::uint64_t fingerprint = record_fingerprint(record, time);
    sdk::stamp value = sdk::position_stamp(current_->name, current_->incarnation, begin, end, source.floor, time, fingerprint);
    value.flags = current_->flags;
    writer_.write(message, value);
    return end;
}

}  // namespace mqb::kafka
