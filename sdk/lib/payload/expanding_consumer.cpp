#include "payload/expanding_consumer.hpp"

#include <mqb/sdk/text.hpp>

#include <algorithm>
#include <new>

namespace mqb::payload {

namespace {

// NACK over REJECT over ACK: what comes again is not lost.
int weight_of(std::int32_t disposition) noexcept {
    if (disposition == MQB_ACK || disposition == MQB_REPLY) return 0;
    return disposition == MQB_REJECT ? 1 : 2;
}

constexpr std::uint64_t mixed(std::uint64_t z) noexcept {
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9u;
    z = (z ^ z >> 27) * 0x94d049bb133111ebu;
    return z ^ z >> 31;
}

}  // namespace

void tally::add(const sdk::settle_entry& entry) noexcept {
    const bool is_first = left == count;
    --left;
    delay_ns = std::max(delay_ns, entry.delay_ns());
    const int present = weight_of(disposition), more = weight_of(entry.disposition());
    try {
        if (more == 1 && present == 0)
            reason = count == 1 ? std::string{entry.reason()} : sdk::join("one of the ", count, " messages in it: ", entry.reason());
        else if (is_first || more > present)
            reason = entry.reason();
        else if (more == 0 && present == 0 && reason != entry.reason())
            reason.clear();  // some were delivered, some were not: as a whole it was
    } catch (const std::bad_alloc&) { reason.clear(); }
    if (more > present) disposition = more == 1 ? MQB_REJECT : MQB_NACK;
}

// A UUID of version 8.
sdk::message_id member_id(const std::uint8_t* whole, std::uint64_t number) noexcept {
    std::uint64_t first = 0, second = 0;
    for (std::size_t i = 0; i < 8; ++i) first = first << 8 | whole[i], second = second << 8 | whole[8 + i];
    const std::uint64_t high = mixed(first ^ mixed(second + number + 1)), low = mixed(second ^ mixed(high + number + 1));
    sdk::message_id id;
    for (std::size_t i = 0; i < 8; ++i) {
        id[i] = static_cast<std::uint8_t>(high >> (56 - 8 * i));
        id[8 + i] = static_cast<std::uint8_t>(low >> (56 - 8 * i));
    }
    id[6] = static_cast<std::uint8_t>(0x80 | (id[6] & 0x0f));
    id[8] = static_cast<std::uint8_t>(0x80 | (id[8] & 0x3f));
    return id;
}

sdk::status expanding_consumer::settle(sdk::settle_call& call) {
    const part* const settled = known(call.batch());
    if (!settled) return sdk::status::rejected;
    auto& of = static_cast<expanding_batch&>(*settled->of);
    std::vector<std::uint32_t> whole;  // those of which all messages are settled now
    std::vector<mqb_entry> entries(call.size());
    std::vector<mqb_outcome> outcomes(call.size());
    whole.reserve(call.size());
    for (const sdk::settle_entry entry : call) {
        if (entry.index() >= settled->index.size()) continue;
        const std::uint32_t index = settled->index[entry.index()];
        tally& t = of.tallies[index];
        entry.ok();
        if (t.left == 0 || !entry.is_final()) continue;
        t.add(entry);
        if (t.left == 0) whole.push_back(index);
    }
    if (whole.empty()) return sdk::status::done;
    for (std::size_t k = 0; k < whole.size(); ++k) {
        const tally& t = of.tallies[whole[k]];
        entries[k].index = whole[k];
        entries[k].disposition = t.disposition;
        entries[k].delay_ns = t.disposition == MQB_NACK ? t.delay_ns : 0;
        entries[k].reason = sdk::text_of(t.reason);
    }
    const auto count = static_cast<std::uint32_t>(whole.size());
    settle_inner(of.batch, mqb_list_of(entries.data(), count, sizeof(mqb_entry)), mqb_list_of(outcomes.data(), count, sizeof(mqb_outcome)));
    return sdk::status::done;
}

}  // namespace mqb::payload
