#include "publisher.hpp"

#include "record.hpp"

#include <mqb/sdk/uuid.hpp>

namespace mqb::packing {

namespace {

constexpr std::size_t longest_head = 8 + 10;  // in front of the first record
constexpr const char* too_much = "pack: the message has more metadata, or a longer payload, than the format can hold";

constexpr std::uint64_t size_of_number(std::uint64_t number) noexcept {
    std::uint64_t size = 1;
    while (number >>= 7) ++size;
    return size;
}

void append_u32(std::string& to, std::uint64_t number) {
    for (int shift = 24; shift >= 0; shift -= 8) to += static_cast<char>(number >> shift & 0xff);
}

}  // namespace

// The group that is written to last of the lane, or a new one.
std::uint32_t publisher::place(packed_send& s, std::uint64_t lane, std::uint64_t bytes) const {
    const auto [at, is_new] = s.last_of_lane.try_emplace(lane, no_group);
    if (!is_new) {
        const group& open = s.groups[at->second];
        if (open.count < config_.max_messages && open.bytes + bytes <= config_.max_bytes) return at->second;
    }
    at->second = static_cast<std::uint32_t>(s.groups.size());
    s.groups.emplace_back().lane = lane;
    return at->second;
}

void publisher::divide(packed_send& s) const {
    for (const sdk::message_view message : s.given) {
        const std::size_t begin = s.metadata.size();
        std::uint64_t entries = 0;
        if (config_.format == form::mqb) entries = append_metadata(s.metadata, message.raw());
        const std::uint64_t metadata = s.metadata.size() - begin, payload = message.raw().payload.size;
        s.metadata_ends.push_back(s.metadata.size());
        // What could not be read again: a reader of metadata has 8 bytes for each entry besides.
        if (config_.format == form::mqb ? entries > MQB_META_MAX_ENTRIES || metadata + 8 * entries > MQB_META_MAX_SIZE
                                        : payload > UINT32_MAX) {
            s.group_of.push_back(no_group);
            continue;
        }
        const std::uint64_t bytes = config_.format == form::benthos_binary ? 4 + payload
                                                                           : (config_.drop_message_id ? 0 : sizeof(sdk::message_id)) +
                                                                                 size_of_number(payload) + payload + metadata;
        const std::uint32_t at = place(s, message.lane(), bytes);
        group& in = s.groups[at];
        ++in.count;
        in.bytes += bytes;
        in.has_metadata |= entries > 0;
        s.group_of.push_back(at);
    }
}

void publisher::write_head(payload::byte_block& to, const group& of) const {
    std::string head;
    if (config_.format == form::benthos_binary) {
        append_u32(head, of.count);
    } else {
        const unsigned flags = (of.has_metadata ? flag_metadata : 0u) | (config_.drop_message_id ? 0u : flag_ids);
        head += magic;
        head += {static_cast<char>(version), '\0', static_cast<char>(flags), '\0'};
        append_number(head, of.count);
    }
    to.append(head);
}

void publisher::write(payload::byte_block& to, const mqb_message& message, std::string_view metadata) const {
    std::string head;
    const std::string_view payload = sdk::view(message.payload);
    if (config_.format == form::benthos_binary) {
        append_u32(head, payload.size());
    } else {
        if (!config_.drop_message_id)
            for (std::size_t i = sizeof message.id; i-- > 0;) head += static_cast<char>(message.id[i]);
        append_number(head, payload.size());
    }
    to.append(head);
    to.append(payload);
    to.append(metadata);
}

void publisher::change(one_send& one) {
    auto& s = static_cast<packed_send&>(one);
    s.groups.clear(), s.last_of_lane.clear(), s.group_of.clear(), s.metadata.clear(), s.metadata_ends.clear(), s.packed.clear();
    divide(s);
    const auto count = static_cast<std::uint32_t>(s.groups.size());
    s.payloads.resize(count);
    for (std::uint32_t g = 0; g < count; ++g) {
        s.payloads[g].reserve(longest_head + s.groups[g].bytes);
        write_head(s.payloads[g], s.groups[g]);
    }
    for (const sdk::message_view message : s.given) {
        const std::uint32_t i = message.index(), at = s.group_of[i];
        if (at == no_group) continue;
        const std::size_t begin = i == 0 ? 0 : s.metadata_ends[i - 1];
        const std::string_view metadata = std::string_view{s.metadata}.substr(begin, s.metadata_ends[i] - begin);
        write(s.payloads[at], message.raw(), s.groups[at].has_metadata ? metadata : std::string_view{});
    }
    sdk::uuid_range ids(count);
    for (std::uint32_t g = 0; g < count; ++g) {
        group& of = s.groups[g];
        of.metadata.text(count_key, std::to_string(of.count));
        mqb_message& m = s.packed.emplace_back();
        m = {};
        ids.make(m.id);
        m.lane = of.lane;
        m.payload = sdk::borrowed(s.payloads[g].text());
        m.metadata = of.metadata.buffer();
    }
    s.outcomes.assign(count, mqb_outcome{});
    mqb_send& raw = s.below.raw();
    raw.messages = mqb_list_of(s.packed.data(), count, sizeof(mqb_message));
    raw.outcomes = mqb_list_of(s.outcomes.data(), count, sizeof(mqb_outcome));
    raw.answer = nullptr;
}

void publisher::report(one_send& one) const {
    const auto& s = static_cast<const packed_send&>(one);
    for (std::uint32_t i = 0; i < s.given.size(); ++i) {
        const std::uint32_t at = s.group_of[i];
        if (at == no_group) {
            s.given.refused(i, too_much);
            continue;
        }
        mqb_outcome& to = s.given.outcome(i);
        to.result = s.outcomes[at].result;
        to.number = s.outcomes[at].number;
        if (const std::string& text = s.below.text(at); !text.empty()) s.given.explain(i, text);
    }
}

}  // namespace mqb::packing
