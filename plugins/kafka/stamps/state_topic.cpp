#include "state_topic.hpp"

#include "../admin.hpp"

#include <mqb/sdk/broker/identity.hpp>

namespace mqb::kafka::stamps {

namespace {

static_assert(state_cursor::beginning == RD_KAFKA_OFFSET_BEGINNING);

config with_reader_options(config settings) {
    const properties fixed{{"isolation.level", "read_committed"}, {"auto.offset.reset", "earliest"},
                           {"enable.partition.eof", "false"},     {"fetch.wait.max.ms", "20"},
                           {"queued.min.messages", "10000"},      {"queued.max.messages.kbytes", "4096"}};
    std::ranges::copy(fixed, std::back_inserter(settings.consumer_options));
    return settings;
}

}  // namespace

std::string state_topic_name(std::string_view scope, std::string_view topic) {
    constexpr std::size_t max_label_size = 200;
    constexpr std::size_t hash_digits = 12;
    std::string label = sdk::join(scope, topic.empty() ? "" : "-", topic).substr(0, max_label_size);
    for (char& letter : label) {
        if (!is_topic_name({&letter, 1})) letter = '-';
    }
    const sdk::stamp_hash hash = sdk::stamp_hash_of(sdk::join(scope, '/', topic));
    return sdk::join("mqbridge-state-", label, '-', broker::hex_of(hash.data()).substr(0, hash_digits));
}

bool require_state_topic(const client& connection, const std::string& name, const config& settings) {
    if (!settings.create && count_partitions(connection, name, settings.connect_timeout_ms) == 0)
        throw sdk::retry_later("exactly_once: create is false, so create the topic \"", name,
                               "\" with one partition and cleanup.policy=compact");
    // The active segment is not compacted, and a host reads all of it when it starts.
    const std::map<std::string, std::string> topic_settings{{"cleanup.policy", "compact"},
                                                            {"segment.bytes", "52428800"},
                                                            {"segment.ms", "14400000"},
                                                            {"max.message.bytes", std::to_string(max_state_record_size)}};
    const topic_layout layout{.replicas = settings.replication_factor.value_or(-1), .settings = topic_settings};
    const bool was_created = require_topic(connection, name, settings, layout).was_created;
    const std::string policy = cleanup_policy(connection, name, settings.connect_timeout_ms);
    if (policy.empty())
        throw sdk::retry_later("exactly_once: cannot read cleanup.policy of the topic \"", name,
                               "\"; the user needs DescribeConfigs on it");
    if (policy != "compact")
        throw sdk::bad_config("exactly_once: the topic \"", name, "\" has cleanup.policy=", policy,
                              ", which would delete the record of what was written; set it to compact");
    return was_created;
}

state_reader::state_reader(sdk::host_ref host, const config& settings, const std::string& topic, std::int64_t offset,
                           const broker::doorbell& bell)
    : config_(with_reader_options(settings)), client_(host, config_, RD_KAFKA_CONSUMER, {}, bell), records_(client_.new_queue()) {
    client_.mute();
    client_.assume_reached();
    client_.reach();
    topic_.reset(rd_kafka_topic_new(client_.get(), topic.c_str(), nullptr));
    count_partitions(client_, topic, config_.connect_timeout_ms);  // finds the leader now
    if (rd_kafka_consume_start_queue(topic_.get(), 0, offset, records_.get()) != 0)
        throw sdk::disconnected("cannot read the topic \"", topic, "\": ", rd_kafka_err2str(rd_kafka_last_error()));
}

state_reader::~state_reader() { rd_kafka_consume_stop(topic_.get(), 0); }

bool state_reader::has_advanced() {
    const partition_list partitions(rd_kafka_topic_partition_list_new(1));
    const auto* const partition = rd_kafka_topic_partition_list_add(partitions.get(), rd_kafka_topic_name(topic_.get()), 0);
    rd_kafka_position(client_.get(), partitions.get());
    return std::exchange(position_, partition->offset) != partition->offset;
}

std::optional<state_cursor::result> state_reader::read_into(state_cursor& target) {
    const broker::owned<rd_kafka_message_t, rd_kafka_message_destroy> record(rd_kafka_consume_queue(records_.get(), 0));
    if (!record) {
        while (client_.next_event()) {}
        return std::nullopt;
    }
    const char* const name = rd_kafka_topic_name(topic_.get());
    if (record->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        throw sdk::bad_config("exactly_once: the user needs Read on the topic \"", name, '"');
    if (record->err) throw sdk::disconnected("cannot read the topic \"", name, "\": ", rd_kafka_message_errstr(record.get()));
    std::optional<std::string_view> value;
    if (record->payload) value.emplace(static_cast<const char*>(record->payload), record->len);
    const auto result = target.read(record->offset, {static_cast<const char*>(record->key), record->key_len}, value);
    if (result == state_cursor::result::unreadable)
        throw sdk::bad_config("exactly_once: the record at offset ", record->offset, " of the topic \"", name,
                              "\" was written by a later version or another program; upgrade, or set another exactly_once_scope to "
                              "start without this state");
    return result;
}

}  // namespace mqb::kafka::stamps
