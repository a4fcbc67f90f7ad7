#include "copy_witness.hpp"

#include "../partition_log.hpp"
#include "../topic_id.hpp"

#include <algorithm>
#include <sstream>

namespace mqb::kafka::mirror {

namespace {

constexpr std::string_view unknown_topic_id = "AAAAAAAAAAAAAAAAAAAAAA";  // as from brokers without ids
constexpr std::string_view refill_caveat = ", or further back if another producer has written to the partition since the loss";

bool is_known(std::string_view topic_id) { return !topic_id.empty() && topic_id != unknown_topic_id; }

bool is_recreated(const topic_extents& extents, const std::string& topic, std::string_view former_id) {
    const auto found = extents.find(topic);
    if (found == extents.end()) return false;
    const std::string& id = found->second.full_id;
    return is_known(id) && is_known(former_id) && id != former_id;
}

}  // namespace

copy_witness::history copy_witness::history::of(const sdk::commit_mark& mark) {
    history copies;
    std::string runs;
    std::istringstream words(mark.note);
    if (!(words >> copies.topic_id >> copies.reused_offset >> runs)) return {};
    copies.offsets = offset_map::decode(runs).value_or(offset_map());
    return copies;
}

copy_witness::copy_witness(const sdk::context& context, const config& target)
    : host_(context.host()), target_(target), witness_(context, "mirror", target.accept_loss_until.value_or("")) {}

void copy_witness::open(const client& producer) {
    save();
    histories_.clear();
    has_reused_offset_ = false;
    const sdk::mark_check check = [&](std::span<const sdk::commit_mark> marks) { return find_losses(marks, producer); };
    witness_.serve(sdk::encode_report({.is_dry_run = true}), check);
    witness_.verify(check);
    const std::optional<sdk::position_report> report = sdk::decode_report(witness_.serve("{}", check));
    if (!report || report->gaps.empty()) return;
    const bool is_partial =
        std::ranges::any_of(report->gaps, [](const sdk::position_gap& gap) { return gap.begin != sdk::log_position{}; });
    throw sdk::bad_config(report->loss, ". ", report->remedy,
                          ". To copy them again, also move the input's group back to the first position of each range",
                          is_partial ? refill_caveat : "");
}

void copy_witness::serve(const client& producer) {
    if (has_reused_offset_) open(producer);
    if (saved_.is_due(std::chrono::seconds(1))) save();
}

void copy_witness::identify(const std::string& topic, const client& producer) {
    try {
        topic_ids_[topic] = fetch_topic_id(producer, topic, target_.connect_timeout_ms);
    } catch (const sdk::failure&) { topic_ids_[topic] = unknown_topic_id; }
}

copy_witness::history& copy_witness::history_of(std::string_view source_topic, std::int32_t partition) {
    auto topic = histories_.find(source_topic);
    if (topic == histories_.end()) topic = histories_.try_emplace(std::string(source_topic)).first;
    const auto [place, is_new] = topic->second.try_emplace(partition);
    if (!is_new) return place->second;
    const std::string copy = target_.mirror->target_of(topic->first);
    if (const sdk::commit_mark* const mark = witness_.find(partition_log{topic->first, partition}.name(), copy))
        place->second = history::of(*mark);
    return place->second;
}

void copy_witness::note_copy(std::string_view source_topic, std::int64_t source_offset, const rd_kafka_message_t& copy) {
    history& copies = history_of(source_topic, copy.partition);
    // A broker may confirm a retried batch with the offset -1, from which librdkafka numbers its records.
    const bool is_unnumbered = copy.offset < 0 || copy.offset == copies.next_unnumbered;
    copies.next_unnumbered = is_unnumbered ? copy.offset + 1 : -1;
    if (is_unnumbered || source_offset < 0 || copies.reused_offset >= 0) return;
    copies.is_saved = false;
    const offset_map::run last = copies.offsets.last_run();
    if (copy.offset < last.target_end()) {
        copies.reused_offset = copy.offset;
        has_reused_offset_ = true;
        return;
    }
    if (source_offset < last.source_end()) copies.offsets = offset_map();  // a repeat, or a recreated source
    copies.offsets.append({source_offset, copy.offset, 1});
}

void copy_witness::save() {
    for (auto& [topic, partitions] : histories_)
        for (auto& [partition, copies] : partitions)
            if (!std::exchange(copies.is_saved, true)) save(topic, partition, copies);
}

void copy_witness::save(const std::string& source_topic, std::int32_t partition, history& copies) {
    constexpr std::size_t max_map_bytes = 512;
    sdk::commit_mark mark;
    mark.log = partition_log{source_topic, partition}.name();
    mark.incarnation = target_.mirror->target_of(source_topic);
    mark.end = static_cast<std::uint64_t>(copies.offsets.last_run().source_end());
    const bool can_learn_id = copies.topic_id == unknown_topic_id && copies.reused_offset < 0;
    if (copies.topic_id.empty() || can_learn_id) copies.topic_id = topic_ids_[mark.incarnation];
    const std::string runs = copies.offsets.encode(max_map_bytes);
    copies.offsets = offset_map::decode(runs).value_or(offset_map());  // frees the runs that were left out
    mark.note = sdk::join(copies.topic_id, ' ', copies.reused_offset, ' ', runs);
    witness_.note(std::move(mark));
}

// A partition without a leader must not keep the others from being copied.
std::optional<topic_extents> copy_witness::read_extents(std::span<const sdk::commit_mark> marks) const {
    std::set<std::string> topics;
    for (const sdk::commit_mark& mark : marks) topics.insert(mark.incarnation);
    try {
        return await_extents(host_, target_, topics);
    } catch (const sdk::failure& failed) {
        host_.warning("a partition of the target that has lost records is noticed only at its next copy: ", failed.what());
        return std::nullopt;
    }
}

std::vector<std::optional<sdk::mark_loss>> copy_witness::find_losses(std::span<const sdk::commit_mark> marks, const client& producer) {
    const std::optional<topic_extents> extents = read_extents(marks);
    std::vector<std::optional<sdk::mark_loss>> losses;
    std::set<std::pair<std::string, std::string>> void_marks;
    for (const sdk::commit_mark& mark : marks) {
        std::optional<sdk::mark_loss>& loss = losses.emplace_back();
        const std::string& topic = mark.incarnation;
        const std::optional<partition_log> source = partition_log::parse(mark.log);
        if (!source || target_.mirror->target_of(source->topic) != topic) {
            void_marks.emplace(mark.log, topic);
            continue;
        }
        const history copies = history::of(mark);
        const std::int64_t confirmed_end = copies.offsets.last_run().target_end();
        std::int64_t kept_end = extents ? end_of_partition(*extents, topic, source->number) : confirmed_end;
        if (copies.reused_offset >= 0) kept_end = std::min(kept_end, copies.reused_offset);
        if (extents && is_recreated(*extents, topic, copies.topic_id)) kept_end = 0;
        if (kept_end >= confirmed_end) continue;
        const std::int64_t resume = copies.offsets.source_end_at(kept_end);
        const std::string_view caveat = resume > 0 ? refill_caveat : "";
        host_.warning("the target has lost confirmed records, as after a restore, an unclean election or a deletion: topic \"", topic,
                      "\", partition ", source->number, ", offsets ", kept_end, " to ", confirmed_end - 1,
                      ". To copy them again, move the stopped route's group back to offset ", resume, caveat);
        identify(topic, producer);
        if (copies.topic_id != unknown_topic_id && copies.topic_id == topic_ids_[topic])
            loss.emplace().resume = static_cast<std::uint64_t>(resume);
        else
            void_marks.emplace(mark.log, topic);
    }
    witness_.forget_if([&](const sdk::commit_mark& mark) { return void_marks.contains({mark.log, mark.incarnation}); });
    return losses;
}

}  // namespace mqb::kafka::mirror
