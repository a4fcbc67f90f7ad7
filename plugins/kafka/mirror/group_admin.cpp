#include "group_admin.hpp"

#include "../admin.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <cstring>
#include <thread>

namespace mqb::kafka::mirror {

namespace {

config admin_settings(config settings) {
    broker::reread_secrets(settings);
    // An open transaction must not make a partition look truncated.
    settings.consumer_options.push_back({"isolation.level", "read_uncommitted"});
    return settings;
}

std::span<const rd_kafka_topic_partition_t> entries_of(const rd_kafka_topic_partition_list_t* list) {
    if (!list) return {};
    return {list->elems, static_cast<std::size_t>(list->cnt)};
}

bool means_active_group(rd_kafka_resp_err_t error) {
    return error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID || error == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS ||
           error == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION;
}

}  // namespace

group_admin::group_admin(sdk::host_ref host, config settings, const std::string& group,
                         const std::atomic<broker::clock::time_point>& deadline)
    : config_(admin_settings(std::move(settings))), deadline_(deadline),
      client_(host, config_, RD_KAFKA_CONSUMER, properties{{"group.id", group}}, bell_) {
    client_.mute();  // the route's health depends only on the clients that move records
}

int group_admin::timeout_ms() const {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline_.load() - broker::clock::now());
    if (left.count() <= 0) check(RD_KAFKA_RESP_ERR__TIMED_OUT);
    return static_cast<int>(std::min<std::int64_t>(left.count(), config_.connect_timeout_ms));
}

event group_admin::await(const queue& responses) {
    for (broker::pace waited; !waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms));) {
        while (client_.next_event()) {}
        if (event response{rd_kafka_queue_poll(responses.get(), std::min(100, timeout_ms()))}) return response;
    }
    throw sdk::retry_later(config_.url, " did not respond within connect_timeout");
}

void group_admin::check(rd_kafka_resp_err_t error) const {
    if (!error) return;
    const bool is_from_broker = error > 0;
    throw sdk::failure(is_from_broker ? sdk::status::bad_config : sdk::status::retry,
                       sdk::join(config_.url, ": ", rd_kafka_err2str(error)));
}

std::span<const rd_kafka_topic_partition_t> group_admin::partitions_of(const rd_kafka_group_result_t* const* results,
                                                                       std::size_t count) const {
    if (count != 1) check(RD_KAFKA_RESP_ERR__BAD_MSG);
    check(rd_kafka_error_code(rd_kafka_group_result_error(results[0])));
    return entries_of(rd_kafka_group_result_partitions(results[0]));
}

std::vector<std::string> group_admin::list_groups() {
    const queue responses = client_.new_queue();
    rd_kafka_ListConsumerGroups(client_.get(), nullptr, responses.get());
    const event response = await(responses);
    check(rd_kafka_event_error(response.get()));
    const auto* const result = rd_kafka_event_ListConsumerGroups_result(response.get());
    std::size_t count = 0;
    const auto* const* errors = rd_kafka_ListConsumerGroups_result_errors(result, &count);
    if (count != 0) check(rd_kafka_error_code(errors[0]));
    const auto* const* groups = rd_kafka_ListConsumerGroups_result_valid(result, &count);
    std::vector<std::string> names;
    for (const auto* group : std::span(groups, count)) names.emplace_back(rd_kafka_ConsumerGroupListing_group_id(group));
    return names;
}

group_offsets group_admin::offsets_of(const std::string& group) {
    const queue responses = client_.new_queue();
    auto* request = rd_kafka_ListConsumerGroupOffsets_new(group.c_str(), nullptr);
    rd_kafka_ListConsumerGroupOffsets(client_.get(), &request, 1, nullptr, responses.get());
    rd_kafka_ListConsumerGroupOffsets_destroy(request);
    const event response = await(responses);
    check(rd_kafka_event_error(response.get()));
    std::size_t count = 0;
    const auto* const result = rd_kafka_event_ListConsumerGroupOffsets_result(response.get());
    const auto* const* groups = rd_kafka_ListConsumerGroupOffsets_result_groups(result, &count);
    group_offsets offsets;
    for (const auto& entry : partitions_of(groups, count)) {
        check(entry.err);
        if (entry.offset < 0) continue;
        group_offset& committed = offsets[{entry.topic, entry.partition}];
        committed.offset = entry.offset;
        if (entry.metadata) committed.metadata.assign(static_cast<const char*>(entry.metadata), entry.metadata_size);
    }
    return offsets;
}

bool group_admin::commit(const std::string& group, const group_offsets& offsets) {
    if (offsets.empty()) return true;
    const partition_list list(rd_kafka_topic_partition_list_new(0));
    for (const auto& [id, committed] : offsets) {
        auto* const entry = rd_kafka_topic_partition_list_add(list.get(), id.first.c_str(), id.second);
        entry->offset = committed.offset;
        entry->metadata_size = committed.metadata.size();
        entry->metadata = rd_kafka_mem_malloc(nullptr, entry->metadata_size);  // the list frees it
        std::memcpy(entry->metadata, committed.metadata.data(), entry->metadata_size);
    }
    const queue responses = client_.new_queue();
    auto* request = rd_kafka_AlterConsumerGroupOffsets_new(group.c_str(), list.get());
    rd_kafka_AlterConsumerGroupOffsets(client_.get(), &request, 1, nullptr, responses.get());
    rd_kafka_AlterConsumerGroupOffsets_destroy(request);
    const event response = await(responses);
    if (means_active_group(rd_kafka_event_error(response.get()))) return false;
    check(rd_kafka_event_error(response.get()));
    std::size_t count = 0;
    const auto* const result = rd_kafka_event_AlterConsumerGroupOffsets_result(response.get());
    const auto* const* groups = rd_kafka_AlterConsumerGroupOffsets_result_groups(result, &count);
    for (const auto& entry : partitions_of(groups, count)) {
        if (means_active_group(entry.err)) return false;
        check(entry.err);
    }
    return true;
}

topic_extents group_admin::find_topics(const std::set<std::string>& names) {
    topic_extents topics;
#if RD_KAFKA_VERSION >= 0x02030000
    std::vector<const char*> pointers;
    pointers.reserve(names.size());
    for (const std::string& name : names) pointers.push_back(name.c_str());
    const queue responses = client_.new_queue();
    auto* const request = rd_kafka_TopicCollection_of_topic_names(pointers.data(), pointers.size());
    rd_kafka_DescribeTopics(client_.get(), request, nullptr, responses.get());
    rd_kafka_TopicCollection_destroy(request);
    const event response = await(responses);
    check(rd_kafka_event_error(response.get()));
    std::size_t count = 0;
    const auto* const* descriptions = rd_kafka_DescribeTopics_result_topics(rd_kafka_event_DescribeTopics_result(response.get()), &count);
    for (const auto* description : std::span(descriptions, count)) {
        const auto error = rd_kafka_error_code(rd_kafka_TopicDescription_error(description));
        if (error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) continue;
        check(error);
        std::size_t partitions = 0;
        rd_kafka_TopicDescription_partitions(description, &partitions);
        const std::vector<std::int64_t> zeros(partitions);
        const rd_kafka_Uuid_t* const uuid = rd_kafka_TopicDescription_topic_id(description);
        const auto id = rd_kafka_Uuid_least_significant_bits(uuid);
        topics[rd_kafka_TopicDescription_name(description)] = {std::to_string(id), zeros, zeros, rd_kafka_Uuid_base64str(uuid)};
    }
#else
    for (const std::string& name : names) {
        const std::vector<std::int64_t> zeros(static_cast<std::size_t>(count_partitions(client_, name, timeout_ms())));
        if (!zeros.empty()) topics[name] = {"0", zeros, zeros};
    }
#endif
    return topics;
}

// The protocol takes the logical offsets BEGINNING and END as timestamps, so each leader gets one request.
void group_admin::read_watermarks(topic_extents& topics, std::int64_t which) {
    const partition_list query(rd_kafka_topic_partition_list_new(0));
    for (const auto& [name, topic] : topics)
        for (int i = 0; i < std::ssize(topic.ends); ++i) rd_kafka_topic_partition_list_add(query.get(), name.c_str(), i)->offset = which;
    if (query->cnt == 0) return;
    check(rd_kafka_offsets_for_times(client_.get(), query.get(), timeout_ms()));
    for (const auto& entry : entries_of(query.get())) {
        check(entry.err);
        if (entry.offset < 0) check(RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE);
        topic_extent& topic = topics.at(entry.topic);
        auto& watermarks = which == RD_KAFKA_OFFSET_END ? topic.ends : topic.starts;
        watermarks.at(static_cast<std::size_t>(entry.partition)) = entry.offset;
    }
}

topic_extents group_admin::describe(const std::set<std::string>& names) {
    if (names.empty()) return {};
    topic_extents topics = find_topics(names);
    read_watermarks(topics, RD_KAFKA_OFFSET_BEGINNING);
    read_watermarks(topics, RD_KAFKA_OFFSET_END);
    return topics;
}

topic_extents await_extents(sdk::host_ref host, const config& settings, const std::set<std::string>& topics) {
    const std::atomic<broker::clock::time_point> deadline = broker::clock::now() + std::chrono::milliseconds(settings.connect_timeout_ms);
    for (;;) {
        try {
            return group_admin(host, settings, "", deadline).describe(topics);
        } catch (const sdk::failure&) {
            if (broker::clock::now() >= deadline.load()) throw;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
}

std::int64_t end_of_partition(const topic_extents& extents, const std::string& topic, std::int32_t partition) {
    const auto found = extents.find(topic);
    const auto index = static_cast<std::size_t>(partition);
    return found != extents.end() && index < found->second.ends.size() ? found->second.ends[index] : 0;
}

}  // namespace mqb::kafka::mirror
