#include "route_link.hpp"

#include <algorithm>

namespace mqb::memory {

namespace {

struct link_registry {
    std::mutex mutex;
    std::vector<const route_link*> all;
};

// Never destroyed: an endpoint may be freed during exit.
link_registry& route_links() {
    static auto* const registry = new link_registry;
    return *registry;
}

}  // namespace

route_link::route_link(std::string route, const channel& to, role as) : route_(std::move(route)), channel_(to), role_(as) {
    const std::lock_guard lock(route_links().mutex);
    route_links().all.push_back(this);
}

route_link::~route_link() {
    const std::lock_guard lock(route_links().mutex);
    std::erase(route_links().all, this);
}

// Empty if a route upstream can still produce messages, or will end without help.
std::vector<const channel*> route_link::upstream_channels() const {
    const std::vector<const route_link*>& all = route_links().all;
    std::vector<const channel*> found{&channel_};
    bool is_cycle = false;
    for (std::size_t next = 0; next < found.size(); ++next) {
        bool has_sender = false;
        for (const route_link* sender : all) {
            if (sender->role_ != role::sender || &sender->channel_ != found[next]) continue;
            const auto input = std::ranges::find_if(
                all, [&](const route_link* one) { return one->role_ == role::stopping_reader && one->route_ == sender->route_; });
            if (input == all.end()) return {};
            has_sender = true;
            is_cycle = is_cycle || *input == this;
            if (std::ranges::count(found, &(*input)->channel_) == 0) found.push_back(&(*input)->channel_);
        }
        if (!has_sender) return {};
    }
    return is_cycle ? found : std::vector<const channel*>{};
}

bool route_link::is_in_idle_cycle() const {
    const std::lock_guard lock(route_links().mutex);
    const std::vector<const channel*> channels = upstream_channels();
    // A message that moves between channels during one pass changes a count in the next.
    std::vector<std::optional<std::uint64_t>> passes[2];
    for (auto& pass : passes)
        for (const channel* one : channels) pass.push_back(one->count_if_idle());
    return !channels.empty() && passes[0] == passes[1] && std::ranges::all_of(passes[0], [](auto count) { return count.has_value(); });
}

}  // namespace mqb::memory
