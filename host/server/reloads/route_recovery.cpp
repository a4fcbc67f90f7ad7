#include "host/server/reloads/route_recovery.hpp"

#include "host/config/rotated_secrets.hpp"
#include "host/server/state/letter_space.hpp"
#include "host/server/supervisor/descriptor_limit.hpp"
#include "host/server/timers.hpp"

#include <fmt/format.h>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

constexpr std::chrono::milliseconds review_interval{500};
constexpr std::chrono::seconds max_restart_delay{30};
// Longer, because each vain attempt returns a message to its source, which may limit deliveries.
constexpr std::chrono::seconds max_resume_delay{300};
constexpr std::chrono::seconds time_until_recovered{2}, time_until_stable{60};

bool waits_for_store(const route_report& report) {
    return report.snapshot.state == core::route_state::paused && report.snapshot.awaits_dead_letters && !report.is_paused_by_operator;
}

// Why only an operator may restart a failed route, or an empty string.
std::string_view restart_obstacle(const config::planned_route& plan, const route_report& report) {
    const core::ledger_totals& totals = report.snapshot.totals;
    if (report.is_paused_by_operator) return "it was paused";
    if (!report.snapshot.has_connected) {
        // Libraries report a lack of descriptors in many ways, often as a bad configuration.
        const bool lacks_descriptors = mentions_descriptor_shortage(report.snapshot.cause) || are_descriptors_scarce();
        return lacks_descriptors ? "" : "it has never connected";
    }
    if (plan.definition.on_error == core::error_policy::stop) return "it has on_error: stop";
    if (report.snapshot.needs_operator) return "the failure would recur";
    const bool has_had_effect = totals.delivered + totals.replied + totals.dead_lettered + totals.postponed != 0;
    if (has_had_effect && !plan.input_resumes) return "its input keeps no position and would deliver its messages again";
    return {};
}

}  // namespace

std::chrono::seconds route_recovery::incident::take_delay(std::chrono::seconds max_delay) {
    const std::chrono::seconds current = std::min(delay, max_delay);
    delay = 2 * current;
    return current;
}

route_recovery::route_recovery(supervisor& routes, const reloader& reloads, failure_action action, state::letter_location letters,
                               line_logger& log)
    : routes_(routes), reloads_(reloads), action_(action), letters_(std::move(letters)), log_(log), timer_(routes.control()) {
    routes_.on_route_failed([this] { schedule_review(std::chrono::milliseconds::zero()); });
    schedule_review(review_interval);
}

void route_recovery::schedule_review(std::chrono::milliseconds delay) {
    call_after(timer_, delay, [this] {
        log_.flush_expired();
        config::rotated_secrets::of_process().refresh();
        if (!reloads_.is_reloading()) review();
        schedule_review(review_interval);
    });
}

void route_recovery::review() {
    const std::vector<route_brief> briefs = routes_.briefs();
    forget_removed_routes(briefs);
    if (are_descriptors_scarce()) warn_of_descriptor_limit();
    for (const route_brief& brief : briefs) {
        if (routes_.is_stopping()) return;
        if (brief.state == core::route_state::running)
            on_working(brief.route->name());
        else if (brief.state == core::route_state::completed)
            routes_.keep_running(false);
        else if (brief.state == core::route_state::failed || brief.state == core::route_state::paused)
            on_halted(brief.route->plan, supervisor::full_report(brief));
    }
}

void route_recovery::forget_removed_routes(const std::vector<route_brief>& briefs) {
    if (incidents_.empty()) return;
    std::map<std::string, incident> previous = std::exchange(incidents_, {});
    for (const route_brief& brief : briefs) incidents_.insert(previous.extract(brief.route->name()));
}

void route_recovery::warn_of_descriptor_limit() {
    const std::size_t count = routes_.deployed().size();
    if (count <= routes_at_descriptor_warning_) return;
    routes_at_descriptor_warning_ = count;
    log_.write_uncollapsed(core::log_level::warning, "", "", descriptor_limit_warning(count));
}

void route_recovery::on_halted(const config::planned_route& plan, const route_report& report) {
    if (mentions_descriptor_shortage(report.snapshot.cause)) warn_of_descriptor_limit();
    if (report.snapshot.state == core::route_state::failed && report.has_ended)
        on_failed(plan, report);
    else if (waits_for_store(report))
        on_store_full(plan);
}

void route_recovery::on_failed(const config::planned_route& plan, const route_report& report) {
    if (action_ == failure_action::exit) {
        log_.write_uncollapsed(core::log_level::error, report.name, "", "stopping the host because of --on-route-failure exit");
        routes_.stop_all();
        return;
    }
    const bool can_restart = plan.broken.empty() && !report.snapshot.abandoned;
    if (!can_restart || plan.definition.drain) return;
    incident& current = incidents_[report.name];
    current.last_trouble = clock::now();
    if (!current.failed_at) current.failed_at = current.last_trouble;
    if (current.handled_failure == report.snapshot.since || report.snapshot.next_try) return;
    current.handled_failure = report.snapshot.since;

    const std::string_view obstacle = action_ == failure_action::wait ? "of --on-route-failure wait" : restart_obstacle(plan, report);
    if (!obstacle.empty()) {
        log_.write_uncollapsed(core::log_level::warning, report.name, "",
                               fmt::format("not restarted, because {}; fix the cause, then run `mqbridge resume {}`, or `mqbridge reload` "
                                           "if the route file has changed",
                                           obstacle, report.name));
        return;
    }
    const std::chrono::seconds delay = current.take_delay(max_restart_delay);
    log_.write_uncollapsed(core::log_level::info, report.name, "", fmt::format("restarting in {} s", delay.count()));
    routes_.restart_after(report.name, delay);
}

void route_recovery::on_working(const std::string& route) {
    const auto found = incidents_.find(route);
    if (found == incidents_.end()) return;
    incident& current = found->second;
    const clock::duration quiet_time = clock::now() - current.last_trouble;
    if (current.failed_at && quiet_time >= time_until_recovered) {
        const auto outage = std::chrono::round<std::chrono::seconds>(clock::now() - *current.failed_at);
        log_.write_recovery(route, fmt::format("running again, {} s after it failed", outage.count()));
        current.failed_at.reset();
        routes_.keep_running(false);  // set by a reload that left every route failed
    }
    if (quiet_time >= time_until_stable) incidents_.erase(found);
}

void route_recovery::on_store_full(const config::planned_route& plan) {
    const core::route_definition& route = plan.definition;
    incident& current = incidents_[route.name];
    current.last_trouble = clock::now();
    if (current.is_probing || current.last_trouble < current.next_resume) return;
    if (route.dead_letters.endpoint) return on_probed(route.name, true);  // only a write can tell
    current.is_probing = true;
    if (!disk_thread_) disk_thread_.emplace();
    disk_thread_->post([this, name = route.name, max_bytes = route.dead_letters.max_bytes] {
        const bool has_space = has_space_for_letters(letters_, name, max_bytes);
        boost::asio::post(routes_.control(), [this, name, has_space] { on_probed(name, has_space); });
    });
}

// The route may have been resumed, paused or removed during the probe.
void route_recovery::on_probed(const std::string& route, bool has_space) {
    incident& current = incidents_[route];
    current.is_probing = false;
    if (!has_space || reloads_.is_reloading()) return;
    const std::vector<route_brief> briefs = routes_.briefs();
    const auto brief = std::ranges::find_if(briefs, [&](const route_brief& one) { return one.route->name() == route; });
    if (brief == briefs.end() || !waits_for_store(supervisor::full_report(*brief))) return;
    current.next_resume = clock::now() + current.take_delay(max_resume_delay);
    (void)routes_.resume(route);
}

}  // namespace mqb::host
