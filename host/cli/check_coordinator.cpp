#include "host/cli/check_coordinator.hpp"

#include "host/server/services/lease.hpp"

#include <list>
#include <thread>

namespace mqb::host {

namespace {

// It waits for the coordinator's answer and then for the release, each until a deadline.
class lease_trial {
public:
    lease_trial(const std::shared_ptr<coordinator>& leases, const std::string& route, std::chrono::milliseconds timeout)
        : claim_(leases, route), result_{route, "coordinator", leases->type, ""}, deadline_(clock::now() + timeout) {}

    // Returns true when the trial is over.
    bool advance() {
        const bool is_late = clock::now() >= deadline_;
        if (is_releasing_) return is_late || claim_.is_released();
        const lease::status current = claim_.current();
        if (!current.has_answered && !current.is_refused && !is_late) return false;
        if (!current.is_usable()) result_.why = current.is_error ? current.cause : "the coordinator did not respond in time";
        claim_.release();
        is_releasing_ = true;
        deadline_ = clock::now() + std::chrono::seconds{3};
        return false;
    }

    [[nodiscard]] const connect_result& result() const noexcept { return result_; }

private:
    using clock = std::chrono::steady_clock;

    lease claim_;
    connect_result result_;
    clock::time_point deadline_;
    bool is_releasing_ = false;
};

}  // namespace

std::vector<connect_result> try_coordinator(const loaded_routes& loaded, std::chrono::milliseconds default_timeout) {
    if (!loaded.helpers.leases) return {};
    std::list<lease_trial> trials;
    for (const config::planned_route& route : loaded.routes)
        if (route.is_enabled && route.is_exclusive)
            trials.emplace_back(loaded.helpers.leases, route.definition.name, route.definition.startup_timeout.value_or(default_timeout));
    for (bool are_over = false; !are_over;) {
        std::this_thread::sleep_for(std::chrono::milliseconds{10});
        are_over = true;
        for (lease_trial& attempt : trials) are_over &= attempt.advance();
    }
    std::vector<connect_result> results;
    results.reserve(trials.size());
    for (const lease_trial& attempt : trials) results.push_back(attempt.result());
    return results;
}

}  // namespace mqb::host
