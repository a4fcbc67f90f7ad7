#include "host/cli/fleet/member.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host {

deployment_member::deployment_member(supervisor& routes, std::shared_ptr<state::state_server> server, core::logger& log,
                                     std::function<std::string()> status_text)
    : routes_(routes), server_(std::move(server)), log_(log), status_text_(std::move(status_text)), name_(unique_holder()),
      timer_(routes.control()), calls_(routes.control()) {
    routes_.set_start_gate(
        [this](const deployed_route& route, const std::shared_ptr<const lease_term>& term) { return start_obstacle(route, term); });
    follow(read_pause_orders(*server_));
    schedule(std::chrono::milliseconds::zero());
}

bool deployment_member::finish_io() {
    return calls_.finish([this] { (void)server_->remove(std::string{host_table}, name_); });
}

void deployment_member::request_pause(const std::string& route, bool is_pause, const std::function<void(const core::result<void>&)>& done) {
    if (const auto known = routes_.probes_of(route); !known) return done(known.error());
    if (is_pause) (void)routes_.pause(route);  // this host need not wait for the server
    const auto on_written = [this, route, is_pause, done](const core::result<pause_order>& order) {
        const core::result<void> applied = routes_.set_lasting_pause(route, is_pause);
        if (!order) return done(core::failure{order.error().what, "applied to this host only; try again: " + order.error().text});
        followed_[route] = *order;
        done(is_pause ? core::result<void>{} : applied);  // a route that has ended here may run elsewhere
    };
    calls_.run([this, route, is_pause] { return write_pause_order(*server_, route, is_pause); }, on_written);
}

std::string deployment_member::start_obstacle(const deployed_route& route, const std::shared_ptr<const lease_term>& term) {
    admission& current = admissions_[route.name()];
    if (current.term != term) {
        current = admission{term, false, false};
        server_->adopt_fence({route.name(), 0});  // the epoch of an earlier term would lock out a route that starts in an outage
    }
    const bool needs_state = route.plan.shared_files >= config::file_sharing::required ||
                             std::ranges::count(route.plan.inventory, config::state_kind::store, &config::state_item::kind) != 0;
    if (current.is_fenced || (current.is_tried && !needs_state)) return {};
    if (!current.is_tried && !is_in_round_) schedule(std::chrono::milliseconds::zero());
    return outage_.empty() ? "taking over its state" : "waiting for the state server: " + outage_;
}

void deployment_member::schedule(std::chrono::milliseconds delay) {
    timer_.expires_after(delay);
    timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (!cancelled && !is_in_round_) begin_round();
    });
}

void deployment_member::begin_round() {
    is_in_round_ = true;
    std::erase_if(admissions_, [](const auto& one) { return one.second.term->is_over(); });
    admissions pending = admissions_;
    std::erase_if(pending, [](const auto& one) { return one.second.is_fenced; });
    std::string report;
    if (const auto now = std::chrono::steady_clock::now(); now >= next_report_) {
        report = status_text_();
        next_report_ = now + std::chrono::seconds{2};
    }
    calls_.run([this, pending, report] { return visit_server(pending, report); },
               [this](const round_outcome& outcome) { end_round(outcome); });
}

deployment_member::round_outcome deployment_member::visit_server(admissions pending, const std::string& report) const {
    round_outcome outcome{std::move(pending), read_pause_orders(*server_)};
    for (auto& one : outcome.tried) {
        if (!outcome.orders) break;
        const auto raised = server_->raise_fence(one.first, [&one] { return !one.second.term->is_over(); });
        one.second.is_fenced = raised.has_value();
        if (!raised && raised.error().what != core::status::rejected) outcome.orders = raised.error();
    }
    if (outcome.orders && !report.empty()) {
        const auto registered = register_host(*server_, name_, report);
        if (!registered) outcome.orders = registered.error();
    }
    return outcome;
}

void deployment_member::end_round(const round_outcome& outcome) {
    is_in_round_ = false;
    follow(outcome.orders);
    for (const auto& [route, tried] : outcome.tried) {
        admission& current = admissions_.at(route);
        if (current.term != tried.term) continue;
        current.is_tried = true;
        current.is_fenced = tried.is_fenced && outcome.orders.has_value();
    }
    schedule(std::chrono::seconds{1});
}

void deployment_member::follow(const core::result<pause_orders>& orders) {
    if (!orders) {
        outage_ = orders.error().text;
        log_.write(core::log_level::warning, "", "", "this host cannot follow the deployment's pauses: " + outage_);
        return;
    }
    outage_.clear();
    pause_orders before = std::exchange(followed_, *orders);
    for (const auto& [route, order] : before)
        if (order.is_pause() && !followed_.contains(route)) (void)routes_.set_lasting_pause(route, false);
    for (const auto& [route, order] : followed_)
        if (order.text != before[route].text) (void)routes_.set_lasting_pause(route, order.is_pause());
}

}  // namespace mqb::host
