#include "core/points/removals.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::array<std::string_view, removal_causes> removal_words{"", "filtered", "duplicate", "discarded", "dead_lettered"};

removal drop_of(std::uint32_t index, std::uint64_t cause) {
    if (cause >= removal_causes) cause = static_cast<std::uint64_t>(removal_cause::discarded);
    return {index, static_cast<removal_cause>(cause), removal_words[cause]};
}

}  // namespace

bool is_all_delivered(const send_call& completed) noexcept {
    const list<outcome>& outcomes = completed.outcomes;
    const std::uint32_t count = completed.messages.count;
    if (count == 0) return true;
    // Comparing the array with itself, shifted by one element, takes about one instruction for each message.
    const auto* const bytes = static_cast<const char*>(outcomes.first);
    const bool is_dense = outcomes.stride == sizeof(outcome);
    if (is_dense && std::memcmp(bytes, bytes + sizeof(outcome), (count - 1) * sizeof(outcome)) == 0) return outcomes[0].delivered();
    for (std::uint32_t i = 0; i < count; ++i)
        if (!outcomes[i].delivered()) return false;
    return true;
}

void find_removals(const send_call& completed, std::vector<removal>& into) {
    into.clear();
    const std::string_view common_reason = completed.texts.of(whole_call);
    for (std::uint32_t i = 0; i < completed.messages.count; ++i) {
        const outcome& result = completed.outcomes[i];
        if (result.delivered() || result.sent() == send_result::unsent) continue;
        into.push_back(result.sent() == send_result::done ? drop_of(i, result.number) : removal{i, removal_cause::failed, common_reason});
    }
    completed.texts.each([&](std::uint32_t index, std::string_view text) {
        const auto found = std::ranges::lower_bound(into, index, {}, &removal::index);
        if (found != into.end() && found->index == index && found->cause == removal_cause::failed && !text.empty()) found->reason = text;
    });
}

void find_removals(const settle_call& request, std::uint32_t batch_size, std::vector<removal>& into) {
    into.clear();
    const list<const settle_entry> entries = request.entries;
    const bool has_reasons = entries.size >= sizeof(settle_entry);
    for (std::uint32_t i = 0; i < entries.count; ++i) {
        const settle_entry& entry = entries[i];
        const std::string_view reason = has_reasons ? std::string_view{entry.reason} : std::string_view{};
        if (reason.empty() && entry.what != disposition::reject) continue;
        if (entry.index >= batch_size) continue;
        if (entry.what == disposition::reject || (entry.what == disposition::nack && !reason.starts_with(put_off))) {
            into.push_back({entry.index, removal_cause::failed, reason});
        } else if (entry.what == disposition::ack) {
            const auto word = static_cast<std::size_t>(std::ranges::find(removal_words, reason) - removal_words.begin());
            if (word < removal_causes) into.push_back(drop_of(entry.index, word));
        }
    }
}

}  // namespace mqb::core
