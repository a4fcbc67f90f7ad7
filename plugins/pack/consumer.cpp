#include "consumer.hpp"

#include "payload/part_stamp.hpp"

#include <algorithm>

namespace mqb::packing {

consumer::consumer(const sdk::context& made, const unpack_config& with)
    : expanding_consumer(made, "unpack", with.policy), format_(with.format), most_(with.max_messages.value_or(UINT64_MAX)) {}

std::unique_ptr<payload::source_batch> consumer::open(void* batch, const mqb_list& messages) {
    return std::make_unique<packed_batch>(batch, messages);
}

// Whether there are messages in it.
bool consumer::open_next(packed_batch& from, const mqb_message& whole, std::vector<payload::left_out>& out) const {
    from.at.given = 0;
    const std::string why =
        whole.payload.data ? from.at.members.open(format_, sdk::view(whole.payload), most_) : "the payload is null, and holds no messages";
    if (!why.empty()) return out.push_back(refused(from.next, why)), false;
    const std::uint64_t count = from.at.members.left();
    if (count == 0) return out.push_back({from.next, MQB_ACK, "filtered", {}}), false;
    from.at.contents = payload::contents_of(sdk::metadata_view(whole.metadata), std::array{sdk::view(whole.payload)});
    payload::tally& begun = from.tallies[from.next];
    begun.count = begun.left = count;
    return true;
}

void consumer::add(packed_batch& from, const mqb_message& whole, payload::part& to) {
    const member one = from.at.members.next();
    mqb_message m = whole;
    m.payload = {};
    // Bytes of the packed message, which is there as long as this one.
    if (!one.is_null()) m.payload = {reinterpret_cast<const std::uint8_t*>(one.payload.data()), one.payload.size(), whole.payload.owner};
    m.metadata = {};
    metadata_.clear();
    one.add_metadata(metadata_);
    payload::stamp_part(sdk::metadata_view(whole.metadata), from.at.given, metadata_, from.at.contents);
    if (!metadata_.empty()) {
        payload::byte_block& kept = to.bytes.emplace_back();
        kept.append(sdk::view(metadata_.buffer()));
        m.metadata = sdk::borrowed(kept.text());
    }
    constexpr sdk::message_id none{};
    sdk::message_id id = one.id.value_or(none);
    if (id == none && !std::ranges::equal(whole.id, none)) id = member_id(whole.id, from.at.given);
    std::ranges::copy(id, m.id);
    to.messages.push_back(m);
    to.index.push_back(from.next);
    ++from.at.given;
}

void consumer::fill(const sdk::receive_call& call, payload::source_batch& batch, payload::part& to, std::vector<payload::left_out>& out) {
    auto& from = static_cast<packed_batch&>(batch);
    std::uint64_t bytes = 0;
    while (from.next < from.messages.count && to.messages.size() < call.max_messages()) {
        mqb_message whole;
        mqb_message_copy(&from.messages, from.next, &whole);
        if (from.at.members.left() > 0 || open_next(from, whole, out)) {
            const std::uint64_t size = from.at.members.peek().bytes();
            if (!call.fits(static_cast<std::uint32_t>(to.messages.size()), bytes, size)) return;
            bytes += size;
            add(from, whole, to);
        }
        if (from.at.members.left() == 0) ++from.next;
    }
}

}  // namespace mqb::packing
