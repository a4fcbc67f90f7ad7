#include "group_translator.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::kafka::mirror {

namespace {

constexpr std::size_t max_map_bytes = 3800;       // offset.metadata.max.bytes is 4096 by default
constexpr std::size_t max_maps_per_commit = 100;  // the broker writes a commit as one batch, of at most 1 MB by default
constexpr std::string_view shared_marker = "shared";

// The metadata of a translated offset is "mqbridge TARGET_OFFSET CLUSTER/TOPIC SOURCE_OFFSET". The target offset tells it from
// the commit of a consumer that has kept the metadata.
std::string signature_of(std::int64_t target_offset) { return sdk::join("mqbridge ", target_offset, ' '); }

std::optional<std::string_view> text_after(std::string_view text, std::string_view prefix) {
    if (!text.starts_with(prefix)) return {};
    return text.substr(prefix.size());
}

const group_offset* find_offset(const group_offsets& offsets, const partition_id& partition) {
    const auto found = offsets.find(partition);
    return found == offsets.end() ? nullptr : &found->second;
}

}  // namespace

bool group_translator::add_topic(const std::string& name, const std::string& target_name) {
    if (topics_.contains(name)) return false;
    topics_[name].target_name = target_name;
    for (const auto& [other_name, other] : topics_) {
        if (other_name == name || other.target_name != target_name) continue;
        mark_shared(name);
        mark_shared(other_name);
    }
    return true;
}

void group_translator::add_copies(const partition_id& partition, const offset_map& copies) {
    topics_.at(partition.first).maps[partition.second].merge(copies);
}

void group_translator::mark_shared(const std::string& name) {
    topic& state = topics_.at(name);
    if (std::exchange(state.is_shared, true)) return;
    host_.warning("mirror.groups: the target topic \"", state.target_name, "\" also has records that are not from the source topic \"",
                  name, "\", so a group that moves reads it from the beginning; set mirror.prefix to give each source its own topic");
}

void group_translator::refresh(group_admin& source, group_admin& target, const std::string& map_group) {
    source_cluster_ = source.cluster_id();
    std::set<std::string> source_names, target_names;
    for (const auto& [name, state] : topics_) {
        source_names.insert(name);
        target_names.insert(state.target_name);
    }
    // The end offsets are read after the maps, so a valid map never exceeds them.
    const group_offsets stored = target.offsets_of(map_group);
    const topic_extents sources = source.describe(source_names);
    const topic_extents targets = target.describe(target_names);
    std::erase_if(topics_,
                  [&](const auto& entry) { return !sources.contains(entry.first) || !targets.contains(entry.second.target_name); });
    for (auto& [name, state] : topics_) {
        state.target = targets.at(state.target_name);
        const std::string header = sdk::join("1 ", sources.at(name).id, ' ', state.target.id, ' ');
        const bool was_recreated = !state.header.empty() && state.header != header;
        if (was_recreated) state.maps.clear();
        state.header = header;
        merge_stored(name, sources.at(name), stored);
    }
    store(target, map_group, stored);
}

void group_translator::merge_stored(const std::string& name, const topic_extent& source, const group_offsets& stored) {
    topic& state = topics_.at(name);
    for (std::size_t i = 0; i < std::min(source.ends.size(), state.target.ends.size()); ++i) {
        const auto number = static_cast<std::int32_t>(i);
        offset_map& map = state.maps[number];
        if (!map.fits(source.ends[i], state.target.ends[i])) map = {};
        const group_offset* const entry = find_offset(stored, {state.target_name, number});
        if (!entry) continue;
        const std::string_view text = text_after(entry->metadata, state.header).value_or("");
        if (text == shared_marker) mark_shared(name);
        const auto earlier = offset_map::decode(text);
        if (earlier && earlier->fits(source.ends[i], state.target.ends[i])) map.merge(*earlier);
    }
}

void group_translator::store(group_admin& target, const std::string& map_group, const group_offsets& stored) {
    const bool renews = broker::clock::now() >= next_renewal_;
    std::vector<group_offsets> commits(1);
    for (const auto& [name, state] : topics_) {
        for (const auto& [number, map] : state.maps) {
            if (number >= std::ssize(state.target.ends)) continue;
            const partition_id partition{state.target_name, number};
            const std::string text = state.header + (state.is_shared ? std::string(shared_marker) : map.encode(max_map_bytes));
            const group_offset* const entry = find_offset(stored, partition);
            if (!renews && entry && entry->metadata == text) continue;
            if (commits.back().size() == max_maps_per_commit) commits.emplace_back();
            // At the end offset, monitoring shows no lag for this group.
            commits.back()[partition] = {state.target.ends[static_cast<std::size_t>(number)], text};
        }
    }
    for (const group_offsets& maps : commits)
        if (!target.commit(map_group, maps)) throw sdk::retry_later("a consumer has joined the group \"", map_group, '"');
    if (renews && !topics_.empty()) next_renewal_ = broker::clock::now() + std::chrono::hours(1);
}

group_offsets group_translator::changes(const group_offsets& on_source, const group_offsets& on_target) {
    group_offsets result;
    for (const auto& [partition, committed] : on_source) {
        const auto state = topics_.find(partition.first);
        if (state == topics_.end() || partition.second >= std::ssize(state->second.target.ends)) continue;
        const partition_id copy{state->second.target_name, partition.second};
        if (auto next = change(partition, committed.offset, find_offset(on_target, copy))) result[copy] = std::move(*next);
    }
    return result;
}

// Offsets alone do not tell duplicates from the records of another producer, or of an instance that has overtaken a stalled one.
void group_translator::warn_of_unexplained(const partition_id& partition, std::int64_t begin, std::int64_t end) {
    topic& state = topics_.at(partition.first);
    const std::int64_t count = state.maps[partition.second].count_unexplained(begin, end);
    const auto now = broker::clock::now();
    if (count == 0 || now < state.next_warning) return;
    state.next_warning = now + std::chrono::minutes(1);
    host_.warning(
        "mirror.groups: topic \"", state.target_name, "\", partition ", partition.second, ": a group advances from offset ", begin, " to ",
        end, ", past ", count,
        " records of unknown origin; unless they are earlier copies, as after a crash or a takeover, it misses them when it moves");
}

// Any offset may advance. Only a translated one moves back: with the source group, or if it proves to be too high.
std::optional<group_offset> group_translator::change(const partition_id& partition, std::int64_t source_offset,
                                                     const group_offset* current) {
    topic& state = topics_.at(partition.first);
    const std::string origin = sdk::join(source_cluster_, '/', partition.first, ' ');
    const auto provenance = current ? text_after(current->metadata, signature_of(current->offset)) : std::nullopt;
    if (provenance && !provenance->starts_with(origin)) mark_shared(partition.first);

    const auto index = static_cast<std::size_t>(partition.second);
    const auto range = state.is_shared ? offset_map::range() : state.maps[partition.second].translate(source_offset);
    // Below the start, a consumer would apply auto.offset.reset, which is `latest` by default.
    const std::int64_t offset = std::max(range.low, state.target.starts[index]);
    group_offset next{offset, sdk::join(signature_of(offset), origin, source_offset)};
    if (!current || offset > current->offset) {
        const std::int64_t previous = std::max(current ? current->offset : 0, state.target.starts[index]);
        warn_of_unexplained(partition, previous, offset);
        return next;
    }
    if (!provenance || offset == current->offset) return {};

    const auto earlier_source = broker::number_in<std::int64_t>(text_after(*provenance, origin).value_or(""));
    const bool was_rewound = earlier_source > source_offset;
    const bool is_too_high = current->offset > std::min(range.high, state.target.ends[index]);
    if (was_rewound || is_too_high) return next;
    return {};  // it was translated while the map was more precise
}

}  // namespace mqb::kafka::mirror
