#include "host/server/tracing/trail_index.hpp"

#include <mqb/base/part_id.hpp>

namespace mqb::host {

namespace {

constexpr std::size_t max_followed_parts = 250'000;
constexpr std::size_t max_spare_nodes = 16'384;

// Returns the node that its last holder has left.
template <class Map>
typename Map::node_type release_holder(Map& map, const typename Map::key_type& key) {
    const auto found = map.find(key);
    if (found == map.end() || --found->second.count != 0) return {};
    return map.extract(found);
}

}  // namespace

std::size_t trail_index::id_hash::operator()(const trail_id& id) const noexcept {
    return std::hash<std::string_view>{}({reinterpret_cast<const char*>(id.data()), id.size()});
}

trail_index::holders& trail_index::holders_of(const trail_id& id) {
    if (spare_nodes_.empty()) return by_id_[id];
    id_map::node_type node = std::move(spare_nodes_.back());
    spare_nodes_.pop_back();
    node.key() = id;
    return by_id_.insert(std::move(node)).position->second;
}

void trail_index::add(trail& added) {
    holders& same_id = holders_of(added.id);
    if (++same_id.count == 1) {
        same_id.only = &added;
        return;
    }
    if (same_id.only != nullptr) add_buffers(*same_id.only);
    same_id.only = nullptr;
    add_buffers(added);
}

void trail_index::add_buffers(trail& twin) {
    twin.has_shared_id = true;
    for (const void* const buffer : twin.buffers) {
        if (buffer == nullptr) continue;
        holders& same_buffer = by_buffer_[buffer];
        same_buffer.only = ++same_buffer.count == 1 ? &twin : nullptr;
    }
}

void trail_index::remove(trail& removed) {
    id_map::node_type node = release_holder(by_id_, removed.id);
    if (node && spare_nodes_.size() < max_spare_nodes) spare_nodes_.push_back(std::move(node));
    if (removed.has_shared_id)
        for (const void* const buffer : removed.buffers) release_holder(by_buffer_, buffer);
    for (const trail_id& part : std::exchange(removed.parts, {})) parts_.erase(part);
}

trail* trail_index::find(const core::message& message) const {
    const auto same_id = by_id_.find(message.id);
    if (same_id == by_id_.end()) {
        const auto part = parts_.find(message.id);
        return part == parts_.end() || part->second.source->has_shared_id ? nullptr : part->second.source;
    }
    if (same_id->second.only != nullptr) return same_id->second.only;
    for (const void* const buffer : {message.payload.data, message.metadata.data}) {
        const auto same_buffer = by_buffer_.find(buffer);
        trail* const twin = same_buffer == by_buffer_.end() ? nullptr : same_buffer->second.only;
        if (twin != nullptr && twin->id == message.id) return twin;
    }
    return nullptr;
}

bool trail_index::is_shared(const trail_id& id) const {
    const auto same_id = by_id_.find(id);
    return same_id != by_id_.end() && same_id->second.only == nullptr;
}

void trail_index::expect_first_part(const core::message& whole) {
    if (trail* const source = find(whole)) expect_part({source, whole.id, 0});
}

void trail_index::expect_next_part(const core::message& part) {
    const auto found = parts_.find(part.id);
    if (found == parts_.end()) return;
    part_origin next = found->second;
    next.source->is_split = true;
    ++next.number;
    expect_part(next);
}

void trail_index::expect_part(const part_origin& origin) {
    if (parts_.size() >= max_followed_parts) return;
    const trail_id id = base::part_id(origin.whole.data(), origin.number);
    if (parts_.try_emplace(id, origin).second) origin.source->parts.push_back(id);
}

}  // namespace mqb::host
