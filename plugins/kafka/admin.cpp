#include "admin.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::kafka {

namespace {

[[noreturn]] void fail_topic(const std::string& topic, rd_kafka_resp_err_t error, const char* text = nullptr) {
    if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        throw sdk::bad_config("Topic authorization failed: the user needs Describe on the topic \"", topic,
                              "\", which Read and Write include");
    const bool is_final = error == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || error == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION ||
                          error == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE;
    throw sdk::failure(is_final ? sdk::status::bad_config : sdk::status::retry,
                       sdk::join("topic \"", topic, "\": ", text ? text : rd_kafka_err2str(error)));
}

[[noreturn]] void fail_creation(const std::string& topic, rd_kafka_resp_err_t error, const char* text) {
    if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        throw sdk::bad_config("the topic \"", topic,
                              "\" does not exist; create it, or allow the user Create on it (Topic authorization failed)");
    if (error == RD_KAFKA_RESP_ERR_INVALID_CONFIG)
        throw invalid_layout(sdk::status::bad_config,
                             sdk::join("topic_settings: cannot create the topic \"", topic, "\": ", text ? text : rd_kafka_err2str(error)));
    fail_topic(topic, error, text);
}

void create(const client& of, const std::string& topic, const topic_layout& layout, int timeout_ms) {
    char why[256];
    rd_kafka_NewTopic_t* wanted = rd_kafka_NewTopic_new(topic.c_str(), layout.partitions, layout.replicas, why, sizeof why);
    if (!wanted) throw invalid_layout(sdk::status::bad_config, sdk::join("partitions or replication_factor: ", std::string_view(why)));
    for (const auto& [name, value] : layout.settings) rd_kafka_NewTopic_set_config(wanted, name.c_str(), value.c_str());
    const queue answers = of.new_queue();
    rd_kafka_CreateTopics(of.get(), &wanted, 1, nullptr, answers.get());
    rd_kafka_NewTopic_destroy(wanted);
    const event answer(rd_kafka_queue_poll(answers.get(), timeout_ms));
    if (!answer) fail_topic(topic, RD_KAFKA_RESP_ERR__TIMED_OUT);
    if (const auto error = rd_kafka_event_error(answer.get())) fail_topic(topic, error, rd_kafka_event_error_string(answer.get()));
    std::size_t count = 0;
    const auto* const* results = rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(answer.get()), &count);
    for (const auto* result : std::span(results, count))
        if (const auto error = rd_kafka_topic_result_error(result); error && error != RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS)
            fail_creation(topic, error, rd_kafka_topic_result_error_string(result));
}

topic_description description_of(const rd_kafka_ConfigResource_t* resource) {
    topic_description result;
    result.is_denied = rd_kafka_ConfigResource_error(resource) == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    std::size_t count = 0;
    const auto* const* entries = rd_kafka_ConfigResource_configs(resource, &count);
    for (const auto* entry : std::span(entries, count)) {
        const char* const name = rd_kafka_ConfigEntry_name(entry);
        if (const char* const value = rd_kafka_ConfigEntry_value(entry)) result.settings[name] = value;
        if (rd_kafka_ConfigEntry_source(entry) == RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG) result.overridden.insert(name);
    }
    return result;
}

std::vector<topic_description> describe_resources(const client& of, rd_kafka_ResourceType_t type, const std::vector<std::string>& names,
                                                  int timeout_ms) {
    if (names.empty()) return {};
    std::vector<rd_kafka_ConfigResource_t*> wanted(names.size());
    std::ranges::transform(names, wanted.begin(),
                           [type](const std::string& name) { return rd_kafka_ConfigResource_new(type, name.c_str()); });
    const queue answers = of.new_queue();
    rd_kafka_DescribeConfigs(of.get(), wanted.data(), wanted.size(), nullptr, answers.get());
    rd_kafka_ConfigResource_destroy_array(wanted.data(), wanted.size());
    const event answer(rd_kafka_queue_poll(answers.get(), timeout_ms));
    std::vector<topic_description> descriptions(names.size());
    if (!answer || rd_kafka_event_error(answer.get())) return descriptions;
    std::size_t count = 0;
    const auto* const* resources = rd_kafka_DescribeConfigs_result_resources(rd_kafka_event_DescribeConfigs_result(answer.get()), &count);
    std::ranges::transform(std::span(resources, std::min(count, names.size())), descriptions.begin(), description_of);
    return descriptions;
}

using owned_metadata = broker::owned<const rd_kafka_metadata_t, rd_kafka_metadata_destroy>;

owned_metadata fetch_topic_metadata(const client& of, const std::string& topic, int timeout_ms) {
    const topic_handle handle(rd_kafka_topic_new(of.get(), topic.c_str(), nullptr));
    if (!handle) throw sdk::bad_config("topic \"", topic, "\": ", rd_kafka_err2str(rd_kafka_last_error()));
    const rd_kafka_metadata_t* found = nullptr;
    if (const auto error = rd_kafka_metadata(of.get(), 0, handle.get(), &found, timeout_ms)) fail_topic(topic, error);
    return owned_metadata(found);
}

}  // namespace

std::string_view setting_of(const setting_values& settings, const std::string& name) {
    const auto entry = settings.find(name);
    return entry != settings.end() ? std::string_view(entry->second) : std::string_view();
}

std::vector<topic_description> describe_topics(const client& of, const std::vector<std::string>& topics, int timeout_ms) {
    return describe_resources(of, RD_KAFKA_RESOURCE_TOPIC, topics, timeout_ms);
}

setting_values broker_settings(const client& of, int timeout_ms) {
    const std::int32_t id = rd_kafka_controllerid(of.get(), timeout_ms);
    return id < 0 ? setting_values() : describe_resources(of, RD_KAFKA_RESOURCE_BROKER, {std::to_string(id)}, timeout_ms).front().settings;
}

topic_description describe_topic(const client& of, const std::string& topic, int timeout_ms) {
    return describe_topics(of, {topic}, timeout_ms).front();
}

int count_partitions(const client& of, const std::string& topic, int timeout_ms) {
    const owned_metadata found = fetch_topic_metadata(of, topic, timeout_ms);
    if (found->topic_cnt == 0 || found->topics->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) return 0;
    if (found->topics->err) fail_topic(topic, found->topics->err);
    return found->topics->partition_cnt;
}

required_topic require_topic(const client& of, const std::string& topic, const config& with, const topic_layout& layout) {
    int count = count_partitions(of, topic, with.connect_timeout_ms);
    const bool creates = count == 0 && with.create;
    if (creates) {
        create(of, topic, layout, with.connect_timeout_ms);
        // The brokers hear of it a moment after the controller has answered.
        for (broker::pace waited; count == 0 && !waited.is_due(std::chrono::milliseconds(with.connect_timeout_ms));) {
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
            count = count_partitions(of, topic, with.connect_timeout_ms);
        }
    }
    if (count == 0)
        throw sdk::retry_later("the topic \"", topic, "\" does not exist", creates ? " yet" : "; create it, or correct its name");
    return {count, creates};
}

std::string write_obstacle(const client& of, const std::string& topic, bool needs_replicas, int timeout_ms) {
    const owned_metadata found = fetch_topic_metadata(of, topic, timeout_ms);
    if (found->topic_cnt == 0) return {};
    const setting_values settings = needs_replicas ? describe_topic(of, topic, timeout_ms).settings : setting_values();
    const int minimum = broker::number_in<int>(setting_of(settings, "min.insync.replicas")).value_or(0);
    for (const auto& partition : std::span(found->topics->partitions, static_cast<std::size_t>(found->topics->partition_cnt))) {
        const std::string place = sdk::join("topic \"", topic, "\": partition ", partition.id);
        if (partition.leader < 0) return place + " has no leader";
        const int needed = std::min(minimum, partition.replica_cnt);
        if (partition.isr_cnt < needed) return sdk::join(place, " has ", partition.isr_cnt, " of the ", needed, " min.insync.replicas");
    }
    return {};
}

std::string cleanup_policy(const client& of, const std::string& topic, int timeout_ms) {
    return std::string(setting_of(describe_topic(of, topic, timeout_ms).settings, "cleanup.policy"));
}

bool is_compacted(const client& of, const std::string& topic, int timeout_ms) {
    return cleanup_policy(of, topic, timeout_ms).find("compact") != std::string::npos;
}

partition_list committed_offsets(const client& of, const rd_kafka_topic_partition_list_t& partitions, int timeout_ms) {
    partition_list offsets(rd_kafka_topic_partition_list_copy(&partitions));
    auto error = rd_kafka_committed(of.get(), offsets.get(), timeout_ms);
    for (int i = 0; i < offsets->cnt && !error; ++i) error = offsets->elems[i].err;
    if (error) throw sdk::disconnected("cannot fetch the offsets of the group: ", rd_kafka_err2str(error));
    return offsets;
}

void set_start(const client& of, rd_kafka_topic_partition_t& partition, const broker::start_position& start, int timeout_ms) {
    using kind = broker::start_position::kind;
    if (start.from == kind::earliest) {
        partition.offset = RD_KAFKA_OFFSET_BEGINNING;
    } else if (start.from == kind::time) {
        const partition_list query(rd_kafka_topic_partition_list_new(1));
        rd_kafka_topic_partition_list_add(query.get(), partition.topic, partition.partition)->offset = start.time.ms();
        const auto error = rd_kafka_offsets_for_times(of.get(), query.get(), timeout_ms);
        if (error || query->elems->err) fail_topic(partition.topic, error ? error : query->elems->err);
        partition.offset = query->elems->offset;
    } else {
        std::int64_t low = 0, high = 0;
        if (const auto error = rd_kafka_query_watermark_offsets(of.get(), partition.topic, partition.partition, &low, &high, timeout_ms))
            fail_topic(partition.topic, error);
        partition.offset = start.from == kind::latest ? high : std::clamp(start.offset, low, std::max(low, high));
    }
}

}  // namespace mqb::kafka
