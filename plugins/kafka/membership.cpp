#include "membership.hpp"

#include "admin.hpp"

namespace mqb::kafka {

namespace {

constexpr int group_query_ms = 2000;

#if RD_KAFKA_VERSION >= 0x02080000

bool has_generation(const client& connection) {
    const broker::owned<rd_kafka_consumer_group_metadata_t, rd_kafka_consumer_group_metadata_destroy> group(
        rd_kafka_consumer_group_metadata(connection.get()));
    return group && rd_kafka_consumer_group_metadata_generation_id(group.get()) > 0;
}

// This asks in the classic protocol, for which every group of another kind is dead.
bool is_listed_as_dead(const client& connection, const std::string& group) {
    const struct rd_kafka_group_list* found = nullptr;
    rd_kafka_list_groups(connection.get(), group.c_str(), &found, group_query_ms);
    const broker::owned<const struct rd_kafka_group_list, rd_kafka_group_list_destroy> list(found);
    return list && list->group_cnt == 1 && list->groups->err == RD_KAFKA_RESP_ERR_NO_ERROR &&
           std::string_view(list->groups->state) == "Dead";
}

// This asks in both protocols of consumer groups.
bool is_described_as_dead(const client& connection, const std::string& group) {
    const char* name = group.c_str();
    const queue responses = connection.new_queue();
    rd_kafka_DescribeConsumerGroups(connection.get(), &name, 1, nullptr, responses.get());
    const event response(rd_kafka_queue_poll(responses.get(), group_query_ms));
    if (!response || rd_kafka_event_error(response.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) return false;
    std::size_t count = 0;
    const auto* const* groups =
        rd_kafka_DescribeConsumerGroups_result_groups(rd_kafka_event_DescribeConsumerGroups_result(response.get()), &count);
    return count == 1 && rd_kafka_ConsumerGroupDescription_state(*groups) == RD_KAFKA_CONSUMER_GROUP_STATE_DEAD;
}

bool is_group_of_other_kind(const client& connection, const std::string& group) {
    return is_listed_as_dead(connection, group) && is_described_as_dead(connection, group);
}

#else

bool has_generation(const client& /*connection*/) { return false; }
bool is_group_of_other_kind(const client& /*connection*/, const std::string& /*group*/) { return false; }

#endif

// The classic protocol admits a member only after a rebalance, which waits for the session of a dead member.
std::chrono::seconds time_to_join(const config& options) { return std::chrono::seconds(uses_consumer_protocol(options) ? 5 : 30); }

}  // namespace

bool uses_consumer_protocol(const config& options) { return value_of(options.consumer_options, "group.protocol") == "consumer"; }

// The brokers match a whole name, and librdkafka any part of it.
std::string subscription_of(const config& options, const std::string& topic) {
    return uses_consumer_protocol(options) && topic.starts_with('^') ? sdk::join("^.*(", topic, ").*") : topic;
}

// librdkafka needs the version of the protocol that came with Kafka 4.0, which is also the first release without ZooKeeper's settings.
void require_group_protocol(const client& connection, const config& options) {
    if (!options.group || !uses_consumer_protocol(options)) return;
    const setting_values settings = broker_settings(connection, group_query_ms);
    const std::string_view enabled = setting_of(settings, "group.coordinator.rebalance.protocols");
    const bool is_before_kafka_4 = settings.contains("zookeeper.session.timeout.ms");
    if (!is_before_kafka_4 && (enabled.empty() || enabled.contains("consumer"))) return;
    throw sdk::bad_config("consumer_options: group.protocol: consumer needs Kafka 4.0 or later, with consumer in its setting ",
                          "group.coordinator.rebalance.protocols; remove that option");
}

void require_consumer_group(const client& connection, const std::string& group) {
    if (is_group_of_other_kind(connection, group))
        throw sdk::bad_config("group: \"", group,
                              "\" is a share group or a streams group, which a consumer cannot join; set another group");
}

membership_watch::membership_watch(const config& options) : config_(options), report_at_(broker::clock::now() + time_to_join(options)) {}

bool membership_watch::check(client& connection, bool is_assigned) {
    if (!is_assigned && !asked_.is_due(std::chrono::seconds(1))) return false;
    if (is_assigned || has_generation(connection)) {
        if (has_reported_) connection.recovered();
        return true;
    }
    if (broker::clock::now() < report_at_ || connection.is_in_trouble()) return false;
    const std::string group = config_.group.value_or("");
    require_consumer_group(connection, group);
    has_reported_ = true;
    connection.set_trouble(sdk::join("the input has not joined the group \"", group, "\" yet: ",
                                     uses_consumer_protocol(config_)
                                         ? "its coordinator is unavailable, or lacks the group.protocol consumer of Kafka 4"
                                         : "its coordinator is unavailable, or its rebalance waits for another member"));
    return false;
}

}  // namespace mqb::kafka
