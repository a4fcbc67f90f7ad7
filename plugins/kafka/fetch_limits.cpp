#include "fetch_limits.hpp"

namespace mqb::kafka {

namespace {

constexpr const char* unpacked_limit = "fetch.max.unpacked.bytes";

// The limits at the full budget. A fetch starts only while the queue is below both of its limits.
// queued_bytes and unpacked_bytes add up to half of that budget.
struct fetch_sizes {
    std::uint64_t queued_records;
    std::uint64_t queued_bytes;
    std::uint64_t fetch_bytes;  // four times as many from a distant broker
    std::uint64_t unpacked_bytes;
};

constexpr fetch_sizes usual_sizes{20'000, 16 << 20, 1 << 20, 16 << 20};
// One fetch is in flight for each broker, so a higher limit on uncommitted records helps only with larger fetches.
constexpr fetch_sizes growing_sizes{32'000, 8 << 20, 2 << 20, 24 << 20};

bool has_own_fetch_size(const properties& options) {
    constexpr std::array names{"fetch.max.bytes", "fetch.min.bytes", "max.partition.fetch.bytes", "fetch.message.max.bytes"};
    return std::ranges::any_of(names, [&](const char* name) { return value_of(options, name).has_value(); });
}

}  // namespace

// The patches are applied together, and only one of them is visible: it adds this property.
bool is_library_patched() {
    const configuration trial(rd_kafka_conf_new());
    return !property_of(trial.get(), unpacked_limit).empty();
}

properties fetch_limits(const config& settings, std::uint64_t byte_budget) {
    constexpr std::uint64_t min_budget = 256 << 10;
    constexpr std::uint64_t full_budget = 64 << 20;
    constexpr std::uint64_t default_max_message = 1'000'000;
    const std::uint64_t budget = byte_budget == 0 ? full_budget : std::clamp(byte_budget, min_budget, full_budget);
    const auto share_of = [&](std::uint64_t full_size) { return std::to_string(full_size * budget / full_budget); };
    const bool is_fixed = has_own_fetch_size(settings.consumer_options);
    const bool adapts = !is_fixed && is_library_patched();
    const fetch_sizes& sizes = adapts && settings.uncommitted_ceiling ? growing_sizes : usual_sizes;
    const std::uint64_t fetch_bytes = is_fixed ? sizes.fetch_bytes : std::min(sizes.fetch_bytes, budget / 4);
    properties limits{{"queued.min.messages", share_of(sizes.queued_records)},
                      {"queued.max.messages.kbytes", share_of(sizes.queued_bytes >> 10)},
                      {"fetch.max.bytes", std::to_string(fetch_bytes)}};
    // librdkafka refuses a fetch size below this property, although a broker always returns one whole batch.
    if (fetch_bytes < default_max_message) limits.push_back({"message.max.bytes", std::to_string(fetch_bytes)});
    if (adapts) limits.push_back({unpacked_limit, share_of(sizes.unpacked_bytes)});
    return limits;
}

}  // namespace mqb::kafka
