#include "host/server/isolation/crash_history.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::uint32_t group_size = 32, crashes_alone = 3;
// A plugin that crashes on every message must not drain its source into the dead letters.
constexpr unsigned most_condemned_without_progress = 10;
constexpr std::size_t most_records = 50'000;

}  // namespace

void crash_history::acquit(const std::vector<std::uint64_t>& delivered) {
    for (const std::uint64_t fingerprint : delivered) records_.erase(fingerprint);
}

bool crash_history::add(std::vector<std::uint64_t> in_flight, const std::string& cause, bool has_progressed) {
    if (has_progressed) condemned_without_progress_ = 0;
    const bool was_alone = in_flight.size() == 1;
    std::ranges::sort(in_flight);
    in_flight.erase(std::unique(in_flight.begin(), in_flight.end()), in_flight.end());
    const auto make_room = [this](auto is_dispensable) {
        if (records_.size() > most_records) std::erase_if(records_, [&](const auto& one) { return is_dispensable(one.second); });
    };
    make_room([](const record& one) { return one.crashes < 2; });
    make_room([](const record& one) { return one.condemned_for.empty(); });
    make_room([](const record&) { return true; });
    for (const std::uint64_t fingerprint : in_flight) ++records_[fingerprint].crashes;
    if (!was_alone) return false;
    record& only = records_[in_flight[0]];
    if (++only.alone < crashes_alone || condemned_without_progress_ == most_condemned_without_progress) return false;
    only.condemned_for = cause;
    ++condemned_without_progress_;
    return true;
}

suspect_limits crash_history::limits() const {
    suspect_limits out;
    for (const auto& [fingerprint, one] : records_)
        out[fingerprint] = {!one.condemned_for.empty() ? 0 : one.crashes + one.alone > 1 ? 1 : group_size, one.condemned_for};
    return out;
}

}  // namespace mqb::host
