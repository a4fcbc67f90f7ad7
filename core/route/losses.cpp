#include "core/route/losses.hpp"

namespace mqb::core {

std::string losses_of(const route_snapshot& route) {
    const auto counted = [&](const char* name) {
        const auto count = route.counts.find(name);
        return count == route.counts.end() ? 0 : count->second;
    };
    std::string text;
    const auto add = [&](std::uint64_t count, const char* singular, const char* plural) {
        if (count != 0) text += (text.empty() ? "" : ", ") + std::to_string(count) + ' ' + (count == 1 ? singular : plural);
    };
    add(route.totals.dead_lettered, "dead letter", "dead letters");
    add(route.totals.rejected, "rejected message", "rejected messages");
    add(counted("source_gaps"), "gap in the source", "gaps in the source");
    add(counted("messages_missed"), "missed message", "missed messages");
    // The ledger's `discarded` cannot serve, because it includes the messages of `on_error: drop`.
    add(counted("messages_lost"), "discarded message", "discarded messages");
    return text;
}

}  // namespace mqb::core
