#include "assignment.hpp"

namespace mqb::kafka {

namespace {

void append(partition_list& to, const partition& one, std::int64_t offset) {
    if (!to) to.reset(rd_kafka_topic_partition_list_new(4));
    rd_kafka_topic_partition_list_add(to.get(), one.topic.c_str(), one.number)->offset = offset;
}

// The list frees the copy.
void set_metadata(rd_kafka_topic_partition_t& offset, std::string_view text) {
    if (text.empty()) return;
    offset.metadata = rd_kafka_mem_malloc(nullptr, text.size());
    offset.metadata_size = text.copy(static_cast<char*>(offset.metadata), text.size());
}

}  // namespace

partition* assignment::named(std::string_view topic, std::int32_t number) noexcept {
    return find([&](const partition& one) { return one.number == number && one.topic == topic; });
}

void assignment::add(const client& of, const rd_kafka_topic_partition_list_t& all, rd_kafka_queue_t* records) {
    const std::string cluster = of.cluster_id();
    for (const auto& one : elements(all)) {
        all_.push_back({one.topic, one.partition, topic_handle(rd_kafka_topic_new(of.get(), one.topic, nullptr)),
                        broker::position_ids(sdk::join(cluster, '/', one.topic, '/', one.partition)), ++last_lane_});
        const queue own(rd_kafka_queue_get_partition(of.get(), one.topic, one.partition));
        if (!own) throw sdk::disconnected("topic \"", one.topic, "\": partition ", one.partition, " has no queue");
        rd_kafka_queue_forward(own.get(), records);
    }
}

std::vector<std::uint64_t> assignment::revoke(const rd_kafka_topic_partition_list_t& all) {
    std::vector<std::uint64_t> lanes;
    for (const auto& name : elements(all))
        if (partition* one = named(name)) one->is_revoked = true, lanes.push_back(one->lane);
    return lanes;
}

void assignment::remove_revoked() {
    std::erase_if(all_, [](const partition& one) { return one.is_revoked; });
}

void assignment::rewind(partition& one) noexcept {
    one.lane = ++last_lane_;
    one.given = one.settled;
    one.end = -1;
    one.is_rewound = true;
}

partition_list assignment::take_rewound() {
    partition_list list;
    for (partition& one : all_)
        if (!one.is_revoked && std::exchange(one.is_rewound, false)) append(list, one, one.settled);
    return list;
}

partition_list assignment::uncommitted() const {
    partition_list list;
    for (const partition& one : all_) {
        if (one.position() < 0 || (one.position() == one.committed && !one.has_new_metadata)) continue;
        append(list, one, one.position());
        set_metadata(list->elems[list->cnt - 1], one.metadata);
    }
    return list;
}

partition_list assignment::with_group_offset() const {
    partition_list list;
    for (const partition& entry : all_)
        if (entry.has_group_offset()) append(list, entry, RD_KAFKA_OFFSET_INVALID);
    return list;
}

void assignment::set_committed(const rd_kafka_topic_partition_list_t& all) {
    for (const auto& name : elements(all)) {
        partition* const one = name.err ? nullptr : named(name);
        if (one == nullptr) continue;
        one->committed = name.offset;
        if (one->metadata == metadata_of(name)) one->has_new_metadata = false;
    }
}

void assignment::clear_metadata() noexcept {
    for (partition& one : all_) one.metadata.clear();
}

void assignment::set_resumed_at(const rd_kafka_topic_partition_list_t& committed) {
    for (const auto& name : elements(committed))
        if (partition* one = name.offset < 0 ? nullptr : named(name)) one->resumed_at = name.offset;
}

bool assignment::is_at_end() const noexcept {
    return std::ranges::all_of(all_, [](const partition& one) { return one.end >= 0 && !one.is_revoked; });
}

std::optional<std::uint64_t> assignment::lag(const client& of) const {
    std::uint64_t sum = 0;
    for (const partition& one : all_) {
        std::int64_t low = 0, high = -1;
        rd_kafka_get_watermark_offsets(of.get(), one.topic.c_str(), one.number, &low, &high);
        const std::int64_t next = std::max({one.given, one.end, one.committed});
        if (high < 0) return {};
        sum += static_cast<std::uint64_t>(std::max<std::int64_t>(0, high - std::max({next, low, std::int64_t{0}})));
    }
    return sum;
}

}  // namespace mqb::kafka
