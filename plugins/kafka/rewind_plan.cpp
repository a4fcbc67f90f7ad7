#include "rewind_plan.hpp"

#include "admin.hpp"

#include <mqb/sdk/carried_marks.hpp>

namespace mqb::kafka {

namespace {

// `entry` has the offset that the option `start` has selected.
bool starts_after(const client& consumer, const partition& source, const rd_kafka_topic_partition_t& entry, std::int64_t offset) {
    if (source.has_group_offset()) return source.resumed_at > offset;
    if (entry.offset == RD_KAFKA_OFFSET_INVALID) return consumer.property("auto.offset.reset") != "smallest";
    return entry.offset == RD_KAFKA_OFFSET_END || entry.offset > offset;
}

bool was_written_since(const partition& source, std::chrono::milliseconds time) {
    const auto is_later = [time](const sdk::commit_mark& mark) { return std::cmp_greater(mark.time_ms, time.count()); };
    return std::ranges::any_of(sdk::carried_marks(source.metadata), is_later);
}

}  // namespace

std::int64_t rewind_plan::first_offset(const client& consumer, const partition_log& log) const {
    std::int64_t low = 0;
    std::int64_t high = 0;
    const auto error =
        rd_kafka_query_watermark_offsets(consumer.get(), log.topic.c_str(), log.number, &low, &high, config_.connect_timeout_ms);
    if (error) throw sdk::disconnected("cannot fetch the first offset of ", log.name(), ": ", rd_kafka_err2str(error));
    return low;
}

void rewind_plan::add(const client& consumer, const partition_log& log, const sdk::position_gap& gap) {
    const auto offset = static_cast<std::int64_t>(gap.begin.low);
    const std::int64_t first = first_offset(consumer, log);
    if (first > offset) throw sdk::rejected(gap.log, " now begins at offset ", first);
    if (topics_.insert(log.topic).second && is_compacted(consumer, log.topic, config_.connect_timeout_ms))
        host_.warning("the topic \"", log.topic, "\" is compacted, so a lost record is not written again if a newer one has replaced it");
    const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    rewind& planned = rewinds_.try_emplace(gap.log, rewind{offset, now}).first->second;
    planned.offset = std::min(planned.offset, offset);
}

void rewind_plan::apply(const client& consumer, rd_kafka_topic_partition_list_t& assigned, assignment& partitions) {
    constexpr std::chrono::minutes max_clock_skew{5};
    for (auto& entry : std::span(assigned.elems, static_cast<std::size_t>(assigned.cnt))) {
        const partition_log log{entry.topic, entry.partition};
        const auto planned = rewinds_.find(log.name());
        if (planned == rewinds_.end()) continue;
        partition& source = *partitions.named(entry);
        const std::int64_t offset = planned->second.offset;
        const bool is_repaired_elsewhere = was_written_since(source, planned->second.planned_at + max_clock_skew);
        if (is_repaired_elsewhere || !starts_after(consumer, source, entry, offset)) continue;
        if (const std::int64_t first = first_offset(consumer, log); first > offset)
            throw sdk::bad_config("the output has lost the records of ", log.name(), " from offset ", offset,
                                  ", and the partition now begins at offset ", first, "; see docs/details/exactly-once-in-detail.md");
        entry.offset = offset;
        source.given = offset;
        source.settled = offset;
    }
}

void rewind_plan::note_commit(const assignment& partitions) {
    if (rewinds_.empty()) return;
    for (const partition& source : partitions.all())
        if (source.committed >= 0) rewinds_.erase(partition_log{source.topic, source.number}.name());
}

}  // namespace mqb::kafka
