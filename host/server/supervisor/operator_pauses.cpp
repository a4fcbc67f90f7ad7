#include "host/server/supervisor/operator_pauses.hpp"

namespace mqb::host {

core::result<void> operator_pauses::pause(const std::string& name) const {
    const auto failed = routes_.find(name);
    if (!failed || !(*failed)->run.restart_at) return set_paused(name, true);
    (*failed)->run.restart_at.reset();
    (*failed)->starts_paused = true;
    return {};
}

core::result<void> operator_pauses::set_paused(const std::string& name, bool is_paused) const {
    const auto found = routes_.find_living(name);
    if (!found) return found.error();
    watched_route& route = **found;
    route.starts_paused = is_paused;
    if (watched_route* const lone = routes_.lone_replay_of(route))
        lone->replay->resumes_original = !is_paused;
    else if (route.run.handle)
        is_paused ? route.run.handle->pause() : route.run.handle->resume();
    return {};
}

void operator_pauses::set_lasting(const std::string& name, bool is_paused) {
    if (const auto found = routes_.find(name)) (*found)->starts_paused = is_paused;  // also if it has ended
    if (is_paused)
        lasting_.insert(name);
    else
        lasting_.erase(name);
}

}  // namespace mqb::host
