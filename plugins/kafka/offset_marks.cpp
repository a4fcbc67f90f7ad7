#include "offset_marks.hpp"

#include "admin.hpp"
#include "partition_log.hpp"

namespace mqb::kafka {

void offset_marks::load(const client& consumer, const std::vector<std::string>& topics, int timeout_ms) {
    const partition_list wanted(rd_kafka_topic_partition_list_new(1));
    for (const std::string& topic : topics) {
        const int count = topic.starts_with('^') ? 0 : count_partitions(consumer, topic, timeout_ms);
        for (int number = 0; number < count; ++number) rd_kafka_topic_partition_list_add(wanted.get(), topic.c_str(), number);
    }
    is_loaded_ = true;
    if (wanted->cnt == 0) return;
    try {
        const partition_list committed = committed_offsets(consumer, *wanted, timeout_ms);
        for (const auto& offset : elements(*committed)) collect(offset);
    } catch (const sdk::failure& error) { host_.debug("the marks are read when the partitions are assigned: ", error.what()); }
}

// Returns whether the offset has marks that are new to this input.
bool offset_marks::collect(const rd_kafka_topic_partition_t& offset) {
    std::string& seen = seen_[partition_log{offset.topic, offset.partition}.name()];
    if (seen == metadata_of(offset)) return false;
    seen = metadata_of(offset);
    const std::vector<sdk::commit_mark> marks = sdk::carried_marks(seen);
    found_.insert(found_.end(), marks.begin(), marks.end());
    return !marks.empty();
}

void offset_marks::adopt(const rd_kafka_topic_partition_list_t& committed, assignment& partitions) {
    if (!is_loaded_) return;
    for (const auto& offset : elements(committed)) {
        if (collect(offset)) state_ = state::found;
        partition* const source = partitions.named(offset);
        if (source != nullptr && offset.metadata_size <= max_bytes_) source->metadata = metadata_of(offset);
    }
}

std::vector<sdk::commit_mark> offset_marks::exchange(std::span<const sdk::commit_mark> changed, assignment& partitions) {
    for (const sdk::commit_mark& mark : changed) {
        const std::optional<partition_log> log = partition_log::parse(mark.log);
        partition* const source = log ? partitions.named(log->topic, log->number) : nullptr;
        if (source == nullptr) continue;
        source->metadata = sdk::with_carried_marks(source->metadata, {&mark, 1}, max_bytes_);
        source->has_new_metadata = max_bytes_ != 0;
        seen_[mark.log] = source->metadata;
    }
    if (!changed.empty()) return {};
    state_ = state_ == state::found ? state::reported : state::checked;
    return std::exchange(found_, {});
}

void offset_marks::note_commit(const rd_kafka_topic_partition_list_t& result, assignment& partitions) {
    const auto is_refused = [](const auto& offset) { return offset.err == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE; };
    if (max_bytes_ == 0 || std::ranges::none_of(elements(result), is_refused)) return;
    max_bytes_ = 0;
    partitions.clear_metadata();
    host_.info("the broker's offset.metadata.max.bytes is too low for the output's marks, so only the state directory has them");
}

}  // namespace mqb::kafka
