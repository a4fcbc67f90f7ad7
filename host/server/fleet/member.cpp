#include "host/server/fleet/member.hpp"

#include "host/server/state/state_record.hpp"
#include "host/server/timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <utility>

namespace mqb::host {

deployment_member::deployment_member(supervisor& routes, std::shared_ptr<state::state_server> server,
                                     const std::filesystem::path& directory, core::logger& log, std::function<std::string()> status_text)
    : routes_(routes), server_(std::move(server)), log_(log), status_text_(std::move(status_text)), name_(unique_holder()),
      pause_copy_(directory, server_->deployment()), timer_(routes.control()), calls_(routes.control()) {
    routes_.set_start_gate(
        [this](const deployed_route& route, const std::shared_ptr<const lease_term>& term) { return start_obstacle(route, term); });
    const round_outcome first = visit_server({}, "");
    if (!first.orders) follow(pause_copy_.orders());
    end_round(first);
    schedule(std::chrono::milliseconds::zero());
}

bool deployment_member::finish_io() {
    return calls_.finish([this] { (void)server_->remove(std::string{host_table}, name_); });
}

void deployment_member::request_pause(const std::string& route, bool is_pause, const std::function<void(const core::result<void>&)>& done) {
    if (const auto known = routes_.probes_of(route); !known) return done(known.error());
    if (is_pause) (void)routes_.pause(route);  // this host need not wait for the server
    const auto on_written = [this, route, is_pause, done](const core::result<pause_order>& order) {
        // A pause that the other hosts do not know must not count as lasting, or the route could be handed to one of them.
        const core::result<void> applied = is_pause && !order ? routes_.pause(route) : routes_.set_lasting_pause(route, is_pause);
        if (!order) return done(core::failure{order.error().what, "applied to this host only; try again: " + order.error().text});
        followed_[route] = *order;
        copy_pauses();
        done(is_pause ? core::result<void>{} : applied);  // a route that has ended here may run elsewhere
    };
    calls_.run([this, route, is_pause] { return write_pause_order(*server_, route, is_pause); }, on_written);
}

std::string deployment_member::start_obstacle(const deployed_route& route, const std::shared_ptr<const lease_term>& term) {
    admission& current = admissions_[route.name()];
    if (current.term != term) {
        std::random_device entropy;
        std::uniform_int_distribution<std::uint64_t> tickets{state::fence_ticket_bit};
        current = admission{term, tickets(entropy), false, false};
    }
    const bool needs_state = route.plan.shared_files >= config::file_sharing::required ||
                             std::ranges::count(route.plan.inventory, config::state_kind::store, &config::state_item::kind) != 0;
    if (current.is_fenced) return {};
    if (current.is_tried && !needs_state) {
        server_->adopt_fence({route.name(), current.ticket});
        return {};
    }
    if (!current.is_tried && !is_in_round_) schedule(std::chrono::milliseconds::zero());
    return outage_.empty() ? "taking over its state" : "waiting for the state server: " + outage_;
}

void deployment_member::schedule(std::chrono::milliseconds delay) {
    call_after(timer_, delay, [this] {
        if (!is_in_round_) begin_round();
    });
}

void deployment_member::begin_round() {
    is_in_round_ = true;
    std::erase_if(admissions_, [](const auto& one) { return one.second.term->is_over(); });
    admissions pending = admissions_;
    std::erase_if(pending, [](const auto& one) { return one.second.is_fenced; });
    std::string report;
    if (const auto now = std::chrono::steady_clock::now(); now >= next_report_) {
        if (outage_.empty()) watch_record();
        report = status_text_();
        next_report_ = now + std::chrono::seconds{2};
        if (now >= next_lag_question_ && !routes_.is_stopping()) {
            routes_.ask_lags([] {});  // for the following reports
            next_lag_question_ = now + std::chrono::seconds{15};
        }
    }
    calls_.run([this, pending, report] { return visit_server(pending, report); },
               [this](const round_outcome& outcome) { end_round(outcome); });
}

// No command removes the record while a host runs, so its absence means that the server has lost data.
void deployment_member::watch_record() {
    const auto on_read = [this](const core::result<std::optional<state::server_entry>>& record) {
        if (!record) return;
        const bool had_record = std::exchange(has_record_, record->has_value());
        if (!had_record || has_record_) return;
        log_.write(core::log_level::error, "", "",
                   fmt::format(R"(the state of the deployment "{}" has vanished from {}, and the routes continue without it. )"
                               "Stop all hosts, and run `mqbridge state restore --force`, which discards the positions and dead letters "
                               "that are newer than the backup",
                               server_->deployment(), server_->address()));
    };
    calls_.run([this] { return server_->get(state_notes_table, state_record_note); }, on_read);
}

deployment_member::round_outcome deployment_member::visit_server(admissions pending, const std::string& report) const {
    round_outcome outcome{std::move(pending), read_pause_orders(*server_)};
    if (!outcome.orders) outcome.outage = outcome.orders.error().text;
    for (auto& one : outcome.tried) {
        if (!outcome.outage.empty()) break;
        const auto has_lease = [&one] { return !one.second.term->is_over(); };
        const auto raised = server_->raise_fence(one.first, has_lease, one.second.ticket);
        one.second.is_fenced = raised.has_value();
        if (!raised && raised.error().what != core::status::rejected) outcome.outage = raised.error().text;
    }
    if (outcome.outage.empty() && !report.empty()) {
        const auto registered = register_host(*server_, name_, report);
        if (!registered) outcome.outage = registered.error().text;
    }
    return outcome;
}

void deployment_member::end_round(const round_outcome& outcome) {
    is_in_round_ = false;
    outage_ = outcome.outage;
    if (outcome.orders) follow(*outcome.orders);
    if (!outage_.empty()) {
        const char* const effect =
            outcome.orders ? "this host cannot register or take over routes: " : "this host cannot follow the deployment's pauses: ";
        log_.write(core::log_level::warning, "", "", effect + outage_);
    }
    for (const auto& [route, tried] : outcome.tried) {
        admission& current = admissions_.at(route);
        if (current.term != tried.term) continue;
        current.is_tried = true;
        current.is_fenced = tried.is_fenced;
    }
    schedule(std::chrono::seconds{1});
}

void deployment_member::follow(const pause_orders& orders) {
    pause_orders before = std::exchange(followed_, orders);
    for (const auto& [route, order] : before)
        if (order.is_pause() && !followed_.contains(route)) (void)routes_.set_lasting_pause(route, false);
    for (const auto& [route, order] : followed_) {
        if (order.text == before[route].text) continue;
        if (order.is_pause()) log_.write_uncollapsed(core::log_level::info, route, "", "is paused on all hosts until `mqbridge resume`");
        (void)routes_.set_lasting_pause(route, order.is_pause());
    }
    copy_pauses();
}

void deployment_member::copy_pauses() {
    const auto on_saved = [this](const core::result<void>& saved) {
        if (saved) return;
        log_.write(core::log_level::warning, "", "", saved.error().text + "; a start during an outage would follow outdated pauses");
    };
    calls_.run([this, orders = followed_] { return pause_copy_.save(orders); }, on_saved);
}

}  // namespace mqb::host
