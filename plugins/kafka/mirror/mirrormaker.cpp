#include "mirrormaker.hpp"

#include "../admin.hpp"

#include <mqb/sdk/json.hpp>

#include <set>

namespace mqb::kafka::mirror {

namespace {

std::string copy_of_bytes(const void* data, std::size_t size) {
    return data ? std::string(static_cast<const char*>(data), size) : std::string();
}

// The last value of each key; that of a tombstone is empty.
std::map<std::string, std::string> read_last_values(const client& reader, const std::string& topic, int timeout_ms) {
    const int count = count_partitions(reader, topic, timeout_ms);
    const partition_list partitions(rd_kafka_topic_partition_list_new(count));
    std::set<std::int32_t> unread;
    for (int number = 0; number < count; ++number) {
        rd_kafka_topic_partition_list_add(partitions.get(), topic.c_str(), number)->offset = RD_KAFKA_OFFSET_BEGINNING;
        unread.insert(number);
    }
    require(rd_kafka_incremental_assign(reader.get(), partitions.get()));
    std::map<std::string, std::string> values;
    for (broker::pace silence; !unread.empty();) {
        if (silence.is_due(std::chrono::milliseconds(timeout_ms)))
            throw sdk::disconnected("cannot read \"", topic, "\" within connect_timeout");
        const event next(rd_kafka_queue_poll(reader.events(), 100));
        if (!next) continue;
        const auto error = rd_kafka_event_error(next.get());
        if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
            throw sdk::bad_config("topic \"", topic, "\": ", rd_kafka_err2str(error));
        if (error == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
            const broker::owned<rd_kafka_topic_partition_t, rd_kafka_topic_partition_destroy> ended(
                rd_kafka_event_topic_partition(next.get()));
            if (ended) unread.erase(ended->partition);
        } else if (const rd_kafka_message_t* record = rd_kafka_event_message_next(next.get())) {
            values[copy_of_bytes(record->key, record->key_len)] = copy_of_bytes(record->payload, record->len);
            silence.restart();
        }
    }
    return values;
}

template <class Integer>
Integer integer_member(const sdk::json_value& object, std::string_view name) {
    const sdk::json_value* const member = object.find(name);
    return member ? member->as_integer<Integer>().value_or(-1) : -1;
}

// The key is [CONNECTOR, {"cluster": ALIAS, "partition": N, "topic": NAME}], and the value {"offset": LAST_COPIED}.
// Other connectors share the topic. If several have copied a partition, the lowest offset is safe.
void add_start_offset(const sdk::json_value& key, const sdk::json_value& value, const std::string& alias, start_offsets& offsets) {
    if (key.items.size() != 2) return;
    const sdk::json_value* const cluster = key.items[1].find("cluster");
    const sdk::json_value* const topic = key.items[1].find("topic");
    if (!cluster || !topic || cluster->text != alias) return;
    const auto number = integer_member<std::int32_t>(key.items[1], "partition");
    const auto last = integer_member<std::int64_t>(value, "offset");
    if (number < 0 || last < 0 || last == std::numeric_limits<std::int64_t>::max()) return;
    std::int64_t& next = offsets.try_emplace({topic->text, number}, last + 1).first->second;
    next = std::min(next, last + 1);
}

}  // namespace

start_offsets read_mirrormaker_offsets(sdk::host_ref host, const config& target, const settings& options) {
    const std::string& alias = *options.mirrormaker_alias;
    const std::string topic = options.mirrormaker_topic.value_or("mm2-offsets." + alias + ".internal");
    // librdkafka assigns partitions only with a group id. The group is never joined.
    const properties defaults{{"group.id", "mqbridge-takeover"}, {"enable.partition.eof", "true"}, {"fetch.wait.max.ms", "50"}};
    const broker::doorbell bell;
    client reader(host, target, RD_KAFKA_CONSUMER, defaults, bell);
    reader.mute();
    const broker::owned<rd_kafka_t, rd_kafka_consumer_close> closer(reader.get());
    start_offsets offsets;
    for (const auto& [key, value] : read_last_values(reader, topic, target.connect_timeout_ms)) {
        try {
            add_start_offset(sdk::parse_json(key), sdk::parse_json(value), alias, offsets);
        } catch (const sdk::json_error&) {}  // a tombstone, or another program's record
    }
    if (offsets.empty())
        throw sdk::bad_config("mirror.mirrormaker_alias: the target has no position of \"", alias, "\" in the topic \"", topic,
                              "\"; correct the alias or mirrormaker_topic, or remove them if there is no MirrorMaker to take over from");
    return offsets;
}

}  // namespace mqb::kafka::mirror
