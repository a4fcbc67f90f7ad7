#include "payload/expanding_consumer.hpp"

#include <mqb/base/part_id.hpp>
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

sdk::message_id member_id(const std::uint8_t* whole, std::uint64_t number) noexcept { return base::part_id(whole, number); }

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
