// consumer_direct: an input without a group finds and reads its partitions itself, so that it needs no permission on a group.
#include "../consumer.hpp"

namespace mqb::kafka {

// At the first receive, and then as often as a group would look for new topics and partitions.
void consumer::follow_partitions() {
    const bool is_first = !assigned_at_;
    if (is_first ? !is_asked() : broker::clock::now() < next_lookup_ || client_->is_doubted()) return;
    constexpr int min_refresh_ms = 100;
    const int refresh_ms = std::stoi(client_->property("topic.metadata.refresh.interval.ms"));
    const bool is_refreshed = refresh_ms > 0;
    next_lookup_ = is_refreshed ? broker::clock::now() + std::chrono::milliseconds(std::max(refresh_ms, min_refresh_ms))
                                : broker::clock::time_point::max();
    topic_selection::topic_sizes found;
    try {
        found = selection_->look_up(config_.connect_timeout_ms);
    } catch (const sdk::failure&) {
        if (is_first) throw;
        return;  // the client reports the outage
    }
    remove_deleted_partitions(found);
    add_new_partitions(found);
    if (is_first) assigned_at_ = broker::clock::now();
}

void consumer::remove_deleted_partitions(const topic_selection::topic_sizes& found) {
    const partition_list deleted(rd_kafka_topic_partition_list_new(1));
    for (const partition& source : partitions_.all()) {
        const auto topic = found.find(source.topic);
        const bool exists = topic != found.end() && (topic->second == 0 || source.number < topic->second);
        if (exists) continue;
        rd_kafka_consume_stop(source.handle.get(), source.number);
        rd_kafka_topic_partition_list_add(deleted.get(), source.topic.c_str(), source.number);
    }
    if (deleted->cnt == 0) return;
    host().info("partitions deleted: ", deleted->cnt);
    host().lanes_ending(++token_, partitions_.revoke(*deleted), host().now());
    partitions_.remove_revoked();
    drop_fetched(nullptr);
    host().lanes_ended(token_);
    for (const std::string& name : selection_->missing_names(found))
        client_->set_trouble(sdk::join("the topic \"", name, "\" does not exist"));
}

void consumer::add_new_partitions(const topic_selection::topic_sizes& found) {
    const partition_list added(rd_kafka_topic_partition_list_new(1));
    for (const auto& [topic, count] : found) {
        for (int number = 0; number < count; ++number)
            if (partitions_.named(topic, number) == nullptr) rd_kafka_topic_partition_list_add(added.get(), topic.c_str(), number);
    }
    if (added->cnt == 0) return;
    note_activity();
    partitions_.add(*client_, *added, records_.get());
    prepare(*added);
    start_fetching(*added);
    was_assigned_ = true;
    client_->recovered();
    host().info("partitions assigned: ", added->cnt);
}

// The partitions must be in partitions_.
void consumer::start_fetching(const rd_kafka_topic_partition_list_t& list) {
    const std::int64_t reset = client_->property("auto.offset.reset") == "smallest" ? RD_KAFKA_OFFSET_BEGINNING : RD_KAFKA_OFFSET_END;
    for (const rd_kafka_topic_partition_t& entry : elements(list)) {
        const std::int64_t offset = entry.offset == RD_KAFKA_OFFSET_INVALID ? reset : entry.offset;
        if (rd_kafka_consume_start_queue(partitions_.named(entry)->handle.get(), entry.partition, offset, records_.get()) != 0)
            throw sdk::disconnected("cannot read the topic \"", entry.topic, "\": ", rd_kafka_err2str(rd_kafka_last_error()));
    }
}

void consumer::stop_fetching() {
    for (const partition& source : partitions_.all()) rd_kafka_consume_stop(source.handle.get(), source.number);
}

}  // namespace mqb::kafka
