// Notices that the retention of ids was raised, which does not extend the ids that the output has already stored.
#pragma once

#include <mqb/sdk/context.hpp>

#include <chrono>
#include <filesystem>
#include <fstream>

namespace mqb::support {

// Delivery does not depend on the record, so one that cannot be read or written is ignored.
inline void warn_if_retention_raised(const sdk::context& context, std::chrono::milliseconds retention) {
    if (context.directory().empty()) return;
    const std::filesystem::path record = std::filesystem::path(context.directory()) / "id-retention";
    const std::int64_t seconds = retention / std::chrono::seconds(1);
    std::int64_t earlier_seconds = 0;
    std::ifstream(record) >> earlier_seconds;
    if (earlier_seconds == seconds) return;
    if (earlier_seconds > 0 && earlier_seconds < seconds)
        context.host().warning("the retention was raised, but the ids that are already stored still expire ", earlier_seconds,
                               " s after they were written; a later repeat of those messages is written again");
    std::ofstream(record) << seconds << '\n';
}

}  // namespace mqb::support
