#include "core/route/losses.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

struct loss_count {
    const char* name;
    const char* singular;
    const char* plural;
};

// The ledger's `discarded` cannot serve for the last one, because it includes the messages of `on_error: drop`.
constexpr std::array loss_counts = {loss_count{"source_gaps", "gap in the source", "gaps in the source"},
                                    loss_count{"messages_missed", "missed message", "missed messages"},
                                    loss_count{"messages_lost", "discarded message", "discarded messages"}};

}  // namespace

bool decides_exit_code(std::string_view count_name) noexcept {
    return std::ranges::contains(loss_counts, count_name, &loss_count::name) || std::ranges::contains(strict_counts, count_name);
}

std::string losses_of(const route_snapshot& route) {
    std::string text;
    const auto add = [&](std::uint64_t count, const char* singular, const char* plural) {
        if (count != 0) text += (text.empty() ? "" : ", ") + std::to_string(count) + ' ' + (count == 1 ? singular : plural);
    };
    add(route.totals.dead_lettered, "dead letter", "dead letters");
    add(route.totals.rejected, "rejected message", "rejected messages");
    for (const auto& [name, singular, plural] : loss_counts)
        if (const auto count = route.counts.find(name); count != route.counts.end()) add(count->second, singular, plural);
    return text;
}

}  // namespace mqb::core
