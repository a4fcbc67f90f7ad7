#include "partition_ends.hpp"

#include "admin.hpp"
#include "partition_log.hpp"

#include <mqb/sdk/broker/identity.hpp>

namespace mqb::kafka {

namespace {

std::string payload_digest(const rd_kafka_message_t& record) {
    constexpr std::size_t max_bytes = 4096;
    const std::string_view head(static_cast<const char*>(record.payload), std::min(record.len, max_bytes));
    return broker::hex_of(sdk::stamp_hash_of(head).data());
}

config single_record_settings(config settings) {
    const properties fixed{{"isolation.level", "read_uncommitted"},
                           {"auto.offset.reset", "error"},
                           {"enable.partition.eof", "true"},
                           {"fetch.wait.max.ms", "1"},
                           {"queued.min.messages", "1"},
                           {"enable.auto.commit", "false"}};
    std::ranges::copy(fixed, std::back_inserter(settings.consumer_options));
    return settings;
}

// Nothing: the record was compacted, or the user may not read it.
std::optional<std::string> fetch_digest(const client& reader, const mirror::partition_id& partition, std::int64_t offset, int timeout_ms) {
    const auto& [name, number] = partition;
    const topic_handle topic(rd_kafka_topic_new(reader.get(), name.c_str(), nullptr));
    count_partitions(reader, name, timeout_ms);  // finds the leader now
    if (rd_kafka_consume_start(topic.get(), number, offset) != 0) return std::nullopt;
    const broker::owned<rd_kafka_message_t, rd_kafka_message_destroy> record(rd_kafka_consume(topic.get(), number, timeout_ms));
    rd_kafka_consume_stop(topic.get(), number);
    if (!record || record->err != RD_KAFKA_RESP_ERR_NO_ERROR || record->offset != offset) return std::nullopt;
    return payload_digest(*record);
}

}  // namespace

partition_ends::partition_ends(sdk::host_ref host, std::string_view directory)
    : host_(host), journal_(host, directory.empty() ? "" : sdk::join(directory, "/partition_ends.jsonl")) {}

sdk::commit_mark partition_ends::mark_of(const record_map::value_type& entry) {
    const auto& [partition, record] = entry;
    sdk::commit_mark mark;
    mark.log = partition_log{partition.first, partition.second}.name();
    mark.end = static_cast<std::uint64_t>(record.offset + 1);
    mark.note = record.digest;
    return mark;
}

void partition_ends::resume(const config& target) {
    if (std::exchange(has_resumed_, true)) return;
    for (const sdk::commit_mark& mark : journal_.read()) {
        const std::optional<partition_log> log = partition_log::parse(mark.log);
        if (log) committed_[{log->topic, log->number}] = {static_cast<std::int64_t>(mark.end.low - 1), mark.note};
    }
    verify(target);
}

void partition_ends::note_batch(const rd_kafka_message_t& last, std::size_t size) {
    const std::int64_t first_offset = last.offset + 1 - static_cast<std::int64_t>(size);
    if (first_offset < 0) return;  // a broker may confirm a retried batch with the offset -1
    const mirror::partition_id partition(rd_kafka_topic_name(last.rkt), last.partition);
    const auto known = committed_.find(partition);
    if (known != committed_.end() && first_offset <= known->second.offset) report_loss(partition, first_offset);
    pending_[partition] = {last.offset, payload_digest(last)};
}

void partition_ends::commit(const client& producer, const config& target) {
    constexpr std::size_t max_partitions = 10'000;
    constexpr std::chrono::seconds min_interval{30};
    if (producer.connection_failures() != connection_failures_) is_in_doubt_ = true;
    connection_failures_ = producer.connection_failures();
    if (is_in_doubt_ && broker::clock::now() >= next_verification_) {
        verify(target);
        next_verification_ = broker::clock::now() + min_interval;
    }
    if (committed_.size() > max_partitions) committed_.clear();
    for (const auto& [partition, record] : pending_) committed_[partition] = record;
    if (has_resumed_) save_pending();
    pending_.clear();
}

void partition_ends::forget_producer() noexcept {
    pending_.clear();
    connection_failures_ = 0;
    is_in_doubt_ = true;
}

void partition_ends::save_pending() {
    if (std::ranges::all_of(pending_, [this](const auto& entry) { return journal_.append(mark_of(entry)); })) return;
    std::vector<sdk::commit_mark> marks;
    std::ranges::transform(committed_, std::back_inserter(marks), mark_of);
    journal_.replace(marks);
}

// A topic that no longer exists was deleted on purpose.
void partition_ends::verify(const config& target) try {
    is_in_doubt_ = false;
    if (committed_.empty()) return;
    std::set<std::string> topics;
    for (const auto& [partition, record] : committed_) topics.insert(partition.first);
    const mirror::topic_extents extents = mirror::await_extents(host_, target, topics);
    std::erase_if(committed_, [&](const auto& entry) { return !extents.contains(entry.first.first); });
    record_map overtaken;
    for (const auto& [partition, record] : record_map(committed_)) {
        const std::int64_t end = mirror::end_of_partition(extents, partition.first, partition.second);
        const std::int64_t marker_end = record.offset + 2;
        if (end <= record.offset)
            report_loss(partition, end);
        else if (end != marker_end)
            overtaken.emplace(partition, record);
    }
    if (!overtaken.empty()) verify_contents(overtaken, target);
} catch (const sdk::failure& error) {
    host_.info("exactly_once: cannot verify that the target still has the records that it has confirmed: ", error.what());
}

// Other producers may have filled the lost offsets.
void partition_ends::verify_contents(const record_map& overtaken, const config& target) {
    const config settings = single_record_settings(target);
    const broker::doorbell bell;
    client reader(host_, settings, RD_KAFKA_CONSUMER, {}, bell);
    reader.mute();
    broker::pace elapsed;
    for (const auto& [partition, record] : overtaken) {
        if (elapsed.is_due(std::chrono::milliseconds(settings.connect_timeout_ms)))
            throw sdk::retry_later("reading them takes longer than connect_timeout");
        const std::optional<std::string> digest = fetch_digest(reader, partition, record.offset, settings.connect_timeout_ms);
        if (digest && *digest != record.digest) report_loss(partition, std::nullopt);
    }
}

void partition_ends::report_loss(const mirror::partition_id& partition, std::optional<std::int64_t> first_offset) {
    const std::string start = first_offset ? std::to_string(*first_offset) : "up";
    const std::string_view doubt =
        first_offset.value_or(0) > 0 ? ", and perhaps earlier ones" : "";  // later writes may have filled lost offsets
    host_.warning("exactly_once: the target has lost confirmed records, as after a restore, an unclean election or a deletion: topic \"",
                  partition.first, "\", partition ", partition.second, ", offsets ", start, " to ", committed_.at(partition).offset, doubt,
                  ". Unless the route reads them again by itself, rewind the input and set a new exactly_once_scope, ",
                  "which also repeats the other messages since then");
    committed_.erase(partition);
}

}  // namespace mqb::kafka
