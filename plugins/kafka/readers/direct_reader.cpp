#include "direct_reader.hpp"

namespace mqb::kafka {

direct_reader::direct_reader(const sdk::context& context, const reader_parts& parts)
    : host_(context.host()), config_(parts.options), topics_(parts.topics), thread_(parts.thread), feed_(parts.feed),
      partitions_(feed_.partitions()), replies_(parts.replies) {}

void direct_reader::leave() {
    if (!feed_.is_open()) return;
    replies_.await_reports(parting_ms);
    stop_fetching();
}

void direct_reader::close() noexcept {
    partitions_.clear();
    selection_.reset();
    feed_.close_queue();
    was_assigned_ = false;
}

void direct_reader::try_permissions(const std::vector<std::string>& topics) {
    for (const std::string& topic : topics) {
        const partition_list first = first_partition_of(topic);
        const auto start = [&] { start_fetching(*first); };
        feed_.try_fetching(*first, start, [this] { stop_fetching(); });
    }
}

void direct_reader::serve() {
    replies_.check_credentials();
    follow_partitions();
    while (feed_.connection().next_event()) {}
    feed_.detect_quiet();
    replies_.await_reports(0);
}

// The next turn looks the topics up, and removes what was deleted.
bool direct_reader::tolerate_missing_topic() noexcept {
    next_lookup_ = {};
    return true;
}

// At the first receive, and then as often as a group would look for new topics and partitions.
void direct_reader::follow_partitions() {
    const bool is_first = !feed_.assigned_at();
    if (is_first ? !thread_.is_asked() : broker::clock::now() < next_lookup_ || feed_.connection().is_doubted()) return;
    constexpr int min_refresh_ms = 100;
    const int refresh_ms = std::stoi(feed_.connection().property("topic.metadata.refresh.interval.ms"));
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
    if (is_first) feed_.note_assigned();
}

void direct_reader::remove_deleted_partitions(const topic_selection::topic_sizes& found) {
    const partition_list deleted(rd_kafka_topic_partition_list_new(1));
    for (const partition& source : partitions_.all()) {
        const auto topic = found.find(source.topic);
        const bool exists = topic != found.end() && (topic->second == 0 || source.number < topic->second);
        if (exists) continue;
        rd_kafka_consume_stop(source.handle.get(), source.number);
        rd_kafka_topic_partition_list_add(deleted.get(), source.topic.c_str(), source.number);
    }
    if (deleted->cnt == 0) return;
    host_.info("partitions deleted: ", deleted->cnt);
    host_.lanes_ending(++token_, partitions_.revoke(*deleted), host_.now());
    feed_.remove_revoked();
    host_.lanes_ended(token_);
    for (const std::string& name : selection_->missing_names(found))
        feed_.connection().set_trouble(sdk::join("the topic \"", name, "\" does not exist"));
}

void direct_reader::add_new_partitions(const topic_selection::topic_sizes& found) {
    const partition_list added(rd_kafka_topic_partition_list_new(1));
    for (const auto& [topic, count] : found) {
        for (int number = 0; number < count; ++number)
            if (partitions_.named(topic, number) == nullptr) rd_kafka_topic_partition_list_add(added.get(), topic.c_str(), number);
    }
    if (added->cnt == 0) return;
    feed_.note_activity();
    feed_.add(*added);
    feed_.prepare(*added, [&] { position(*added); });
    start_fetching(*added);
    was_assigned_ = true;
    feed_.connection().recovered();
    host_.info("partitions assigned: ", added->cnt);
}

void direct_reader::position(rd_kafka_topic_partition_list_t& added) {
    for (rd_kafka_topic_partition_t& entry : std::span(added.elems, static_cast<std::size_t>(added.cnt)))
        feed_.apply_start(entry, was_assigned_);
    if (std::exchange(has_logged_start_, true)) return;
    host_.info("the input starts at ", *config_.start, " and saves no position, because it has no group");
}

// The partitions must be in partitions_.
void direct_reader::start_fetching(const rd_kafka_topic_partition_list_t& list) {
    const std::int64_t reset =
        feed_.connection().property("auto.offset.reset") == "smallest" ? RD_KAFKA_OFFSET_BEGINNING : RD_KAFKA_OFFSET_END;
    for (const rd_kafka_topic_partition_t& entry : elements(list)) {
        const std::int64_t offset = entry.offset == RD_KAFKA_OFFSET_INVALID ? reset : entry.offset;
        if (rd_kafka_consume_start_queue(partitions_.named(entry)->handle.get(), entry.partition, offset, feed_.record_queue()) != 0)
            throw sdk::disconnected("cannot read the topic \"", entry.topic, "\": ", rd_kafka_err2str(rd_kafka_last_error()));
    }
}

void direct_reader::stop_fetching() {
    for (const partition& source : partitions_.all()) rd_kafka_consume_stop(source.handle.get(), source.number);
}

}  // namespace mqb::kafka
