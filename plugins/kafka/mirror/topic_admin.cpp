#include "topic_admin.hpp"

#include "../admin.hpp"

namespace mqb::kafka::mirror {

namespace {

using config_resource = broker::owned<rd_kafka_ConfigResource_t, rd_kafka_ConfigResource_destroy>;

[[noreturn]] void fail_request(std::string_view action, rd_kafka_resp_err_t error, const char* text = nullptr) {
    const bool is_about_setting = error == RD_KAFKA_RESP_ERR_INVALID_CONFIG || error == RD_KAFKA_RESP_ERR_POLICY_VIOLATION;
    const std::string_view hint = is_about_setting ? "; mirror.exclude_settings leaves a setting out" : "";
    throw sdk::retry_later("cannot ", action, ": ", text ? text : rd_kafka_err2str(error), hint);
}

bool was_applied(std::span<const rd_kafka_topic_result_t*> results, rd_kafka_resp_err_t already_done, std::string_view action) {
    if (results.empty()) fail_request(action, RD_KAFKA_RESP_ERR__BAD_MSG);
    const auto error = rd_kafka_topic_result_error(results[0]);
    if (error && error != already_done) fail_request(action, error, rd_kafka_topic_result_error_string(results[0]));
    return !error;
}

void require_resource(std::span<const rd_kafka_ConfigResource_t*> results, std::string_view action) {
    if (results.empty()) fail_request(action, RD_KAFKA_RESP_ERR__BAD_MSG);
    if (const auto error = rd_kafka_ConfigResource_error(results[0]))
        fail_request(action, error, rd_kafka_ConfigResource_error_string(results[0]));
}

bool describes_topic(const rd_kafka_ConfigEntry_t* entry) {
    if (!rd_kafka_ConfigEntry_value(entry)) return false;
    const std::string_view name = rd_kafka_ConfigEntry_name(entry);
    // Even Kafka's default: the copies keep their times, so a shorter default of the target would delete them on arrival.
    if (name == "retention.ms") return true;
    if (rd_kafka_ConfigEntry_is_default(entry) == 1) return false;
    if (rd_kafka_ConfigEntry_source(entry) == RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG) return true;
    return name == "cleanup.policy" || name == "max.message.bytes" || name.starts_with("retention.");
}

}  // namespace

cluster_listing list_cluster(const client& connection, int timeout_ms) {
    const rd_kafka_metadata_t* metadata = nullptr;
    if (const auto error = rd_kafka_metadata(connection.get(), 1, nullptr, &metadata, timeout_ms))
        fail_request("list the topics of " + connection.property("bootstrap.servers"), error);
    const broker::owned<const rd_kafka_metadata_t, rd_kafka_metadata_destroy> owner(metadata);
    cluster_listing listing;
    for (const auto& topic : std::span(metadata->topics, static_cast<std::size_t>(metadata->topic_cnt)))
        listing.partitions[topic.topic] = topic.partition_cnt;
    for (const auto& node : std::span(metadata->brokers, static_cast<std::size_t>(metadata->broker_cnt)))
        listing.brokers.insert(sdk::join(std::string_view(node.host), ':', node.port));
    return listing;
}

std::string fetch_cluster_id(const client& connection, int timeout_ms) {
    if (connection.cluster_id().empty()) list_cluster(connection, timeout_ms);
    return connection.cluster_id();
}

topic_admin::topic_admin(sdk::host_ref host, config endpoint)
    : config_(std::move(endpoint)), client_(host, config_, RD_KAFKA_PRODUCER, {{"allow.auto.create.topics", "false"}}, bell_) {
    client_.mute();
    client_.reach();
}

void topic_admin::serve() {
    while (client_.next_event()) {}
}

event topic_admin::await(const queue& responses, std::string_view action) const {
    event response(rd_kafka_queue_poll(responses.get(), config_.connect_timeout_ms));
    if (!response) fail_request(action, RD_KAFKA_RESP_ERR__TIMED_OUT);
    if (const auto error = rd_kafka_event_error(response.get())) fail_request(action, error, rd_kafka_event_error_string(response.get()));
    return response;
}

int topic_admin::partitions(const std::string& topic) const try {
    return count_partitions(client_, topic, config_.connect_timeout_ms);
} catch (const sdk::failure& failure) { throw sdk::retry_later(config_.url, ": ", failure.what()); }

topic_settings topic_admin::settings_of(const std::string& topic) const {
    const std::string action = sdk::join("read the settings of the topic \"", topic, "\" on ", config_.url);
    auto* request = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str());
    const config_resource owner(request);
    const queue responses = client_.new_queue();
    rd_kafka_DescribeConfigs(client_.get(), &request, 1, nullptr, responses.get());
    const event response = await(responses, action);
    std::size_t size = 0;
    const auto** results = rd_kafka_DescribeConfigs_result_resources(rd_kafka_event_DescribeConfigs_result(response.get()), &size);
    require_resource({results, size}, action);
    const auto** entries = rd_kafka_ConfigResource_configs(results[0], &size);
    topic_settings values;
    for (const auto* entry : std::span(entries, size))
        if (describes_topic(entry)) values[rd_kafka_ConfigEntry_name(entry)] = rd_kafka_ConfigEntry_value(entry);
    return values;
}

bool topic_admin::create(const std::string& topic, int count, std::optional<int> replicas, const topic_settings& values) const {
    std::string action = sdk::join("create the topic \"", topic, '"');
    char reason[256];
    auto* request = rd_kafka_NewTopic_new(topic.c_str(), count, replicas.value_or(-1), reason, sizeof reason);
    if (!request) fail_request(action, RD_KAFKA_RESP_ERR__INVALID_ARG, reason);
    const broker::owned<rd_kafka_NewTopic_t, rd_kafka_NewTopic_destroy> owner(request);
    for (const auto& [name, value] : values) rd_kafka_NewTopic_set_config(request, name.c_str(), value.c_str());
    const queue responses = client_.new_queue();
    rd_kafka_CreateTopics(client_.get(), &request, 1, nullptr, responses.get());
    const event response = await(responses, action);
    std::size_t size = 0;
    const auto** results = rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(response.get()), &size);
    if (replicas && size == 1 && rd_kafka_topic_result_error(results[0]) == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR)
        action += sdk::join(" with mirror.replication_factor ", *replicas);
    return was_applied({results, size}, RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS, action);
}

bool topic_admin::extend(const std::string& topic, int count) const {
    const std::string action = sdk::join("add partitions to the topic \"", topic, '"');
    char reason[256];
    auto* request = rd_kafka_NewPartitions_new(topic.c_str(), static_cast<std::size_t>(count), reason, sizeof reason);
    if (!request) fail_request(action, RD_KAFKA_RESP_ERR__INVALID_ARG, reason);
    const broker::owned<rd_kafka_NewPartitions_t, rd_kafka_NewPartitions_destroy> owner(request);
    const queue responses = client_.new_queue();
    rd_kafka_CreatePartitions(client_.get(), &request, 1, nullptr, responses.get());
    const event response = await(responses, action);
    std::size_t size = 0;
    const auto** results = rd_kafka_CreatePartitions_result_topics(rd_kafka_event_CreatePartitions_result(response.get()), &size);
    return was_applied({results, size}, RD_KAFKA_RESP_ERR_INVALID_PARTITIONS, action);
}

void topic_admin::change(const std::string& topic, [[maybe_unused]] const topic_settings& before,
                         [[maybe_unused]] const topic_settings& after) const {
    const std::string action = sdk::join("change the settings of the topic \"", topic, '"');
#if RD_KAFKA_VERSION >= 0x02020000
    auto* request = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str());
    const config_resource owner(request);
    const auto add = [&](const std::string& name, rd_kafka_AlterConfigOpType_t operation, const char* value) {
        require(rd_kafka_ConfigResource_add_incremental_config(request, name.c_str(), operation, value));
    };
    for (const auto& [name, value] : before)
        if (!after.contains(name)) add(name, RD_KAFKA_ALTER_CONFIG_OP_TYPE_DELETE, nullptr);
    for (const auto& [name, value] : after)
        if (!before.contains(name) || before.at(name) != value) add(name, RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET, value.c_str());
    const queue responses = client_.new_queue();
    rd_kafka_IncrementalAlterConfigs(client_.get(), &request, 1, nullptr, responses.get());
    const event response = await(responses, action);
    std::size_t size = 0;
    const auto* result = rd_kafka_event_IncrementalAlterConfigs_result(response.get());
    const auto** results = rd_kafka_IncrementalAlterConfigs_result_resources(result, &size);
    require_resource({results, size}, action);
#else
    fail_request(action, RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE, "this needs librdkafka 2.2 or later");
#endif
}

}  // namespace mqb::kafka::mirror
