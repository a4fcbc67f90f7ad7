#include "output.hpp"

#include "../admin.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::kafka::mirror {

source_position position_of(sdk::message_view message) {
    source_position position;
    std::int64_t partition = -1;
    for (const sdk::metadata_entry entry : message.metadata()) {
        const std::string_view key = entry.key();
        if (key == "mqb.src.kafka_cluster") position.cluster = entry.value();
        if (key == "mqb.src.kafka_topic") position.topic = entry.value();
        if (key == "mqb.src.kafka_partition") partition = broker::number_of(entry).value_or(-1);
        if (key == "mqb.src.kafka_offset") position.offset = broker::number_of(entry).value_or(-1);
        if (key == origin_header) position.origin = entry.value();
    }
    if (position.topic.empty() || partition < 0 || partition >= std::numeric_limits<std::int32_t>::max())
        throw sdk::rejected("mirror: the message has lost the metadata mqb.src.kafka_topic or mqb.src.kafka_partition");
    position.partition = static_cast<std::int32_t>(partition);
    return position;
}

output::output(const sdk::context& context, const config& target)
    : host_(context.host()), target_(target), drains_(context.drains()), link_(context, target) {
    if (!link_.is_replay()) witness_.emplace(context, target);
}

void output::open(const client& producer) {
    target_cluster_ = fetch_cluster_id(producer, target_.connect_timeout_ms);
    if (link_.is_replay()) return;
    if (witness_) witness_->open(producer);
    topics_.emplace(host_, link_.partner(), target_, drains_);
    if (!target_.mirror->groups.empty()) group_source_ = link_.partner();
}

void output::serve(const client& producer) {
    if (witness_) witness_->serve(producer);
    if (topics_) topics_->require_running();
    groups();
}

// Starts the translation once the route runs. Null before that, in a replay, and without the option.
group_sync* output::groups() {
    if (!groups_ && group_source_ && link_.has_route_subscribed()) groups_.emplace(host_, *group_source_, target_);
    return groups_ ? &*groups_ : nullptr;
}

void output::close() noexcept {
    try {
        if (witness_) witness_->save();
        groups();  // a drain without records may end before the next serve()
    } catch (const std::exception& failed) { host_.warning("mirror.groups: offsets are not translated: ", failed.what()); }
    topics_.reset();
    hops_.clear();
}

const hop& output::hop_of(const source_position& record) {
    if (const auto known = hops_.find(record.topic); known != hops_.end()) return known->second;
    const std::string name(record.topic);
    const bool is_one_cluster = topics_ ? topics_->is_one_cluster() : record.cluster == target_cluster_;
    hop step(std::string(record.cluster), name, target_cluster_, target_.mirror->target_of(name), is_one_cluster);
    return hops_.emplace(name, std::move(step)).first->second;
}

bool output::skips(const source_position& record) {
    if (record.origin.empty() || !target_.mirror->origin_header) return false;
    if (!hop_of(record).returns(record.origin)) return false;
    if (groups()) groups_->note_returned(record.topic);
    if (!has_skipped_)
        host_.info("records that came from the target are skipped and counted as filtered; the first is in \"", record.topic, '"');
    has_skipped_ = true;
    return true;
}

std::string_view output::origin_of_copy(const source_position& record) {
    if (target_.mirror->origin_header) hop_of(record).extend(record.origin, origin_);
    return origin_;
}

void output::note_copy(sdk::message_view message, const rd_kafka_message_t& copy) {
    const source_position source = position_of(message);
    if (witness_) witness_->note_copy(source.topic, source.offset, copy);
    if (groups()) groups_->note_copy(source.topic, source.offset, copy);
}

int output::prepare(const source_position& record, const client& producer) {
    const std::string topic(record.topic);
    const std::string target = target_.mirror->target_of(topic);
    if (topics_) topics_->prepare(topic, record.partition);
    // The brokers learn of a change shortly after the controller has confirmed it.
    for (broker::pace waited; !waited.is_due(std::chrono::milliseconds(target_.connect_timeout_ms));) {
        const int count = count_partitions(producer, target, target_.connect_timeout_ms);
        if (record.partition < count) {
            if (witness_) witness_->identify(target, producer);
            return count;
        }
        if (!topics_) throw sdk::rejected("the topic \"", target, "\" lacks partition ", record.partition, ", and a replay creates none");
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    throw sdk::disconnected("the topic \"", target, "\" does not have partition ", record.partition, " yet");
}

}  // namespace mqb::kafka::mirror
