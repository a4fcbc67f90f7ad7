#include "chain_link.hpp"

#include <algorithm>
#include <mutex>
#include <vector>

namespace mqb::windowing {

namespace {

constexpr std::int64_t storing_allowance = 1000;

struct link_registry {
    std::mutex mutex;
    std::vector<const chain_link*> links;  // oldest first
};

link_registry& live_links() {
    static link_registry registry;
    return registry;
}

}  // namespace

chain_link::chain_link(std::string_view route, std::string_view path, const layout& shape, bool waits_for_partitions)
    : route_(route), path_(path) {
    link_registry& registry = live_links();
    const std::lock_guard lock{registry.mutex};
    const auto is_same_route = [&](const chain_link* link) { return link->route_ == route; };
    const auto is_same_step = [&](const chain_link* link) { return is_same_route(link) && link->path_ == path; };
    // A second instance of a step begins a new chain, as in a reload.
    if (std::ranges::any_of(registry.links, is_same_step)) std::erase_if(registry.links, is_same_route);
    for (const chain_link* link : registry.links)
        if (is_same_route(link)) input_delay_ = link->output_delay_;
    const std::int64_t partition_wait = waits_for_partitions ? shape.partition_timeout : 0;
    if (input_delay_ && shape.idle_timeout != 0)
        output_delay_ = input_delay_.value() + shape.size + shape.lateness + shape.idle_timeout + partition_wait + storing_allowance;
    registry.links.push_back(this);
}

chain_link::~chain_link() {
    link_registry& registry = live_links();
    const std::lock_guard lock{registry.mutex};
    std::erase(registry.links, this);
}

}  // namespace mqb::windowing
