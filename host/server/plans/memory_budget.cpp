#include "host/server/plans/memory_budget.hpp"

#include "core/schema/component_traits.hpp"
#include "host/config/scalar.hpp"
#include "host/runtime/process_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace mqb::host {

namespace {

// The cost model. docs/operate/tuning.md states these values.
namespace memory_cost {
constexpr std::uint64_t mebibyte = 1U << 20U;
constexpr std::uint64_t host_process = 32 * mebibyte;
constexpr std::uint64_t child_process = 16 * mebibyte;
constexpr std::uint64_t endpoint = mebibyte / 2;
constexpr std::uint64_t shared_copies = 2;  // the message itself and the allocator's slack; each endpoint adds one
constexpr std::uint64_t min_share = mebibyte / 4;
constexpr std::uint64_t max_share = mebibyte * mebibyte;  // keeps sums from overflowing
constexpr std::uint64_t container_percent = 80;
}  // namespace memory_cost

// Invariant: granted <= wanted. Both are bytes in flight, of which each takes `copies` bytes of memory.
struct memory_claim {
    config::planned_route* route;
    std::uint64_t copies;
    std::uint64_t wanted;
    std::uint64_t granted;
};

// 0 if there is no limit.
std::uint64_t container_memory(config::findings& found) {
    const char* const value = std::getenv("MQB_CONTAINER_MEMORY");
    const std::string_view text = value != nullptr ? value : "";
    if (text.empty()) return own_process_limits().memory_bytes.value_or(0);
    const std::uint64_t bytes = config::read_size(text).value_or(0);
    if (bytes == 0 && text != "none")
        found.error({0, 0, found.source("MQB_CONTAINER_MEMORY")}, "", "must be a size such as 512MiB, or none");
    return bytes;
}

// 0 if there is no limit.
std::uint64_t resolve_memory_limit(const config::service_setting& setting, config::findings& found) {
    const std::string_view text = setting.value ? std::string_view{setting.value->text} : "auto";
    if (text != "auto") return config::read_size(text).value_or(0);
    const std::uint64_t container = std::min(container_memory(found), UINT64_MAX / 100);
    if (container == 0 && setting.value)
        found.warning(setting.where.at, setting.where.path, "has no effect here, because no cgroup limits the memory; write a size");
    return container * memory_cost::container_percent / 100;
}

// Structural endpoints and stores do not count.
std::uint64_t count_leaf_endpoints(const core::endpoint_definition& endpoint) {
    const auto count_in = [](const std::vector<core::nested_definition>& parts) {
        std::uint64_t leaves = 0;
        for (const core::nested_definition& part : parts)
            if (!part.store) leaves += count_leaf_endpoints(part.endpoint);
        return leaves;
    };
    std::uint64_t count = std::max<std::uint64_t>(count_in(endpoint.nested), 1);
    for (const core::middleware_definition& step : endpoint.middlewares) count += count_in(step.nested);
    return count;
}

// A step such as a join waits for further messages, so a lower limit would change its results.
bool waits_for_further_messages(const core::route_definition& route, const config::known_types& types) {
    if (route.input.middlewares.empty()) return false;
    const auto holds = [&](const core::middleware_definition& step) { return core::step_traits(step, types.middlewares).holds_messages; };
    if (std::ranges::any_of(route.input.middlewares, holds)) return true;
    const auto promised = core::promises_of(route, types.endpoints, types.middlewares);
    return promised && (promised->input.holds_messages != 0 || promised->input.holds_batches != 0);
}

std::uint64_t unmet_memory(const memory_claim& claim) { return (claim.wanted - claim.granted) * claim.copies; }

// Gives each claim an equal part, and what one does not need to the others. Returns the rest.
std::uint64_t grant_evenly(std::vector<memory_claim>& claims, std::uint64_t available) {
    constexpr std::uint64_t step = 1024;
    std::ranges::stable_sort(claims, {}, unmet_memory);
    std::size_t remaining = claims.size();
    std::uint64_t part = 0;
    bool is_scarce = false;
    for (memory_claim& claim : claims) {
        if (!is_scarce) part = available / remaining;
        is_scarce = unmet_memory(claim) > part;
        const std::uint64_t more = is_scarce ? part / claim.copies / step * step : claim.wanted - claim.granted;
        claim.granted += more;
        available -= more * claim.copies;
        --remaining;
        core::route_definition& route = claim.route->definition;
        route.byte_share = claim.granted < route.max_in_flight_bytes ? claim.granted : 0;
    }
    return available;
}

struct memory_demand {
    std::vector<memory_claim> stated;  // of the routes that set max_in_flight_bytes
    std::vector<memory_claim> others;
    std::uint64_t minimum = memory_cost::host_process;  // the fixed costs and the initial grants
    std::string holding_route;                          // one whose limit cannot be lowered, if any

    void add(config::planned_route& route, const config::known_types& types) {
        const core::route_definition& definition = route.definition;
        const std::uint64_t endpoints = count_leaf_endpoints(definition.input) + count_leaf_endpoints(definition.output);
        const std::uint64_t wanted = std::min(definition.max_in_flight_bytes, memory_cost::max_share);
        memory_claim claim{&route, memory_cost::shared_copies + endpoints, wanted, std::min(wanted, memory_cost::min_share)};
        if (waits_for_further_messages(definition, types)) {
            claim.granted = wanted;
            holding_route = definition.name;
        }
        minimum += endpoints * memory_cost::endpoint + claim.granted * claim.copies;
        if (route.isolated) minimum += memory_cost::child_process;
        (route.has_max_in_flight_bytes ? stated : others).push_back(claim);
    }
};

void warn_of_small_limit(const memory_demand& demand, std::uint64_t limit, const config::service_setting& setting,
                         config::findings& found) {
    std::uint64_t needed = demand.minimum;
    for (const memory_claim& claim : demand.stated) needed += unmet_memory(claim);
    if (needed <= limit) return;
    const std::uint64_t needed_mib = (needed - 1) / memory_cost::mebibyte + 1;
    const char* const effect = limit < demand.minimum ? "the host may exceed it" : "they get less than their max_in_flight_bytes";
    std::string text = fmt::format("is too small for the routes, so {}; ", effect);
    if (setting.value && setting.value->text != "auto")
        text += fmt::format("raise it to {}MiB", needed_mib);
    else
        text += fmt::format("it is {}% of the container's memory, so raise that to {}MiB", memory_cost::container_percent,
                            (needed_mib * 100 - 1) / memory_cost::container_percent + 1);
    if (!demand.holding_route.empty())
        text += fmt::format(", or lower max_in_flight_bytes of the route \"{}\", which reserves it for a step that holds messages",
                            demand.holding_route);
    found.warning(setting.where.at, setting.value ? setting.where.path : "memory_limit", std::move(text));
}

}  // namespace

void share_memory(const config::route_set& files, const config::known_types& types, std::vector<config::planned_route>& routes,
                  config::findings& found) {
    if (found.has_errors()) return;
    const config::service_setting setting = files.all_settings().memory_limit;
    const std::uint64_t limit = resolve_memory_limit(setting, found);
    if (limit == 0) return;
    memory_demand demand;
    for (config::planned_route& route : routes) {
        if (!route.is_enabled) continue;
        route.memory_limit = limit;
        if (route.broken.empty()) demand.add(route, types);
    }
    warn_of_small_limit(demand, limit, setting, found);
    const std::uint64_t available = limit - std::min(limit, demand.minimum);
    const std::uint64_t rest = grant_evenly(demand.stated, available);
    grant_evenly(demand.others, rest);
}

}  // namespace mqb::host
