#include "host/server/admin/letter_retention.hpp"

#include "host/server/timers.hpp"

#include <fmt/format.h>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

constexpr std::uint64_t letters_per_sweep = 10'000;

// A sweep examines all of the route's dead letters, so it is rare.
std::chrono::milliseconds sweep_interval(std::chrono::milliseconds max_age) {
    return std::clamp<std::chrono::milliseconds>(max_age / 100, std::chrono::seconds{1}, std::chrono::hours{1});
}

}  // namespace

letter_retention::letter_retention(supervisor& routes, state::letter_location location, core::logger& log)
    : routes_(routes), location_(std::move(location)), log_(log), timer_(routes.control()) {
    boost::asio::post(routes_.control(), [this] { sweep_next(); });
}

std::uint64_t letter_retention::expired(const std::string& route) const {
    const auto found = by_route_.find(route);
    return found == by_route_.end() ? 0 : found->second.expired;
}

const deployed_route* letter_retention::due_route() {
    const auto now = std::chrono::steady_clock::now();
    const deployed_route* due = nullptr;
    for (const deployed_route* route : routes_.deployed()) {
        if (route->plan.max_letter_age.count() == 0) continue;
        const progress& done = by_route_[route->name()];
        if (done.is_complete && now - done.last_sweep < sweep_interval(route->plan.max_letter_age)) continue;
        if (due == nullptr || done.last_sweep < by_route_[due->name()].last_sweep) due = route;
    }
    return due;
}

void letter_retention::sweep_next() {
    if (routes_.is_stopping()) return;
    const deployed_route* const route = due_route();
    if (route == nullptr) {
        call_after(timer_, std::chrono::seconds{1}, [this] { sweep_next(); });
        return;
    }
    if (!thread_) thread_.emplace();
    thread_->post([this, name = route->name(), max_age = route->plan.max_letter_age] {
        const std::uint64_t count = sweep(name, max_age);
        boost::asio::post(routes_.control(), [this, name, count] {
            progress& done = by_route_[name];
            done.last_sweep = std::chrono::steady_clock::now();
            done.is_complete = count < letters_per_sweep;
            done.expired += count;
            sweep_next();
        });
    });
}

std::uint64_t letter_retention::sweep(const std::string& route, std::chrono::milliseconds max_age) const {
    const std::chrono::nanoseconds cutoff = std::chrono::system_clock::now().time_since_epoch() - max_age;
    if (cutoff.count() <= 0) return 0;
    state::letter_filter filter;
    filter.route = route;
    filter.until = static_cast<std::uint64_t>(cutoff.count());
    filter.limit = letters_per_sweep;
    auto archive = location_.open();
    const core::result<std::uint64_t> count = archive ? archive->purge(filter) : core::result<std::uint64_t>{archive.error()};
    if (!count) {
        log_.write(core::log_level::warning, route, "", "dead_letters.max_age cannot be applied now: " + count.error().text);
        return 0;
    }
    if (*count != 0)
        log_.write(core::log_level::warning, route, "",
                   fmt::format("deleted {} dead letter{} older than dead_letters.max_age", *count, *count == 1 ? "" : "s"));
    return *count;
}

}  // namespace mqb::host
