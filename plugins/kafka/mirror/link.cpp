#include "link.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <mutex>

namespace mqb::kafka::mirror {

namespace {

struct link_registry {
    std::mutex mutex;
    std::vector<link*> links;  // oldest first
};

link_registry& registry() {
    static link_registry instance;
    return instance;
}

}  // namespace

link::link(const sdk::context& context, config endpoint)
    : route_(context.route()), is_input_(context.side() == MQB_SIDE_CONSUMER),
      is_replay_(context.instance().starts_with(route_ + " (replay)")), endpoint_(std::move(endpoint)) {
    if (context.transaction() != 0) throw sdk::bad_config("mirror: cannot be used with exactly_once");
    if (!is_input_ && !is_replay() && !context.requires_order()) throw sdk::bad_config("mirror: needs require: [ordered] on the route");
    const std::lock_guard lock(registry().mutex);
    registry().links.push_back(this);
}

link::~link() {
    const std::lock_guard lock(registry().mutex);
    std::erase(registry().links, this);
}

void link::note_subscription() {
    const std::lock_guard lock(registry().mutex);
    for (link* other : registry().links)
        if (other->route_ == route_) other->has_subscribed_ = true;
}

config link::partner() const {
    const std::string_view side = is_input_ ? "output" : "input";
    const std::lock_guard lock(registry().mutex);
    const config* newest = nullptr;
    for (const link* other : registry().links) {
        if (other->route_ != route_ || other->is_input_ == is_input_) continue;
        if (newest && newest->url != other->endpoint_.url)
            throw sdk::retry_later("mirror: this route name has ", side, "s in several clusters; use a separately named route for each");
        newest = &other->endpoint_;
    }
    if (!newest) throw sdk::bad_config("mirror: the route's ", side, " must be a kafka endpoint with mirror: {}");
    config result = *newest;
    broker::reread_secrets(result);
    return result;
}

}  // namespace mqb::kafka::mirror
