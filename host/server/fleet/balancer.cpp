#include "host/server/fleet/balancer.hpp"

#include "host/server/timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <utility>

namespace mqb::host {

namespace {

constexpr int rounds_before_handover = 3;
constexpr int rounds_for_next_host = 4;
constexpr std::chrono::milliseconds balancing_interval{1000};

// Why a handover would lose or repeat messages, or an empty string.
std::string handover_obstacle(const deployed_route& route) {
    const config::planned_route& plan = route.plan;
    const auto local = std::ranges::find_if(plan.inventory, &config::state_item::is_local);
    if (local != plan.inventory.end()) return local->text;
    if (uses_channels(route)) return "it uses a channel within this process";
    if (!plan.input_resumes) return "its input keeps no position";
    if (plan.has && plan.has->how == config::delivery::at_most_once) return "it delivers at most once";
    return {};
}

}  // namespace

route_balancer::route_balancer(supervisor& routes, core::logger& log, std::function<bool()> can_take_routes)
    : routes_(routes), log_(log), can_take_routes_(std::move(can_take_routes)),
      id_(fmt::format("{:08x}{:08x}", std::random_device{}(), std::random_device{}())), timer_(routes.control()), calls_(routes.control()) {
    schedule(balancing_interval);
}

bool route_balancer::finish_io() {
    return calls_.finish([this] { leave(); });
}

void route_balancer::schedule(std::chrono::milliseconds delay) {
    call_after(timer_, delay, [this] { begin_round(); });
}

// A host without contenders lets its note expire.
void route_balancer::begin_round() {
    const std::vector<lease_contender> contenders = routes_.contenders();
    if (contenders.empty()) return schedule(balancing_interval);
    const std::shared_ptr<const coordinator> leases = contenders.front().route->leases;
    const std::chrono::milliseconds renewal_interval{leases->lease_seconds * 250};
    const auto end_round = [this, renewal_interval](const core::result<route_transfers>& transfers) {
        if (!transfers) log_.write(core::log_level::warning, "", "", "exclusive routes are not being balanced: " + transfers.error().text);
        follow(transfers ? *transfers : route_transfers{});
        schedule(std::min(balancing_interval, renewal_interval));
    };
    calls_.run([this, leases, own = note_of(contenders)] { return exchange_notes(leases, own); }, end_round);
}

host_note route_balancer::note_of(const std::vector<lease_contender>& contenders) {
    host_note note;
    note.id = id_;
    for (const lease_contender& one : contenders) {
        const std::string& name = one.route->name();
        if (!one.has_lease) {
            if (one.can_change && can_take_routes_()) note.standby.insert(name);
            continue;
        }
        const std::string obstacle = handover_obstacle(*one.route);
        if (!obstacle.empty() && explained_.insert(name).second)
            log_.write(core::log_level::info, name, "", "is not moved to balance the hosts, because " + obstacle);
        std::set<std::string>& group = one.can_change && obstacle.empty() ? note.movable : note.pinned;
        group.insert(name);
    }
    return note;
}

void route_balancer::follow(const route_transfers& transfers) {
    std::map<std::string, int> excess_before = std::exchange(rounds_in_excess_, {});
    std::map<std::string, int> unheld_before = std::exchange(rounds_unheld_, {});
    for (const lease_contender& one : routes_.contenders()) {
        const std::string& name = one.route->name();
        const auto found = transfers.find(name);
        bool is_for_another = found != transfers.end() && found->second.to != id_;
        if (found != transfers.end() && found->second.from.empty()) {
            rounds_unheld_[name] = unheld_before[name] + 1;
            if (rounds_unheld_[name] > rounds_for_next_host) is_for_another = false;
        }
        one.claim->abstain_for(is_for_another ? 3 * balancing_interval : std::chrono::milliseconds::zero());
        if (!is_for_another || found->second.from != id_ || !one.has_lease || !one.can_change) continue;
        rounds_in_excess_[name] = excess_before[name] + 1;
        if (rounds_in_excess_[name] >= rounds_before_handover) routes_.hand_over(name);
    }
}

core::result<route_transfers> route_balancer::exchange_notes(const std::shared_ptr<const coordinator>& leases, const host_note& own) {
    if (!joined_ || joined_->settings != leases->settings) {
        leave();
        joined_ = leases;
        claim_ = mqb_claim{};
        claim_.struct_size = sizeof claim_;
        claim_.lease_seconds = leases->lease_seconds;
        claim_.timeout_ms = leases->lease_seconds * 200;
        claim_.name = borrowed_text("");
        claim_.holder = borrowed_text(id_);
    }
    std::vector<host_note> notes(1, own);
    const auto collect = [](void* self, mqb_text text) {
        std::optional<host_note> note = host_note::from_json(std::string_view{text.data, text.size});
        if (note) static_cast<std::vector<host_note>*>(self)->push_back(std::move(*note));
    };
    const std::string written = own.to_json();
    std::string why;
    if (joined_->roster->exchange(joined_->instance, &claim_, borrowed_text(written), {&notes, collect}, sink_into(why)) != MQB_OK)
        return core::failure{core::status::retry, why};
    return even_out(std::move(notes));
}

void route_balancer::leave() {
    std::string why;
    if (joined_) (void)joined_->roster->leave(joined_->instance, &claim_, sink_into(why));  // if this fails, the note expires
    joined_.reset();
}

}  // namespace mqb::host
