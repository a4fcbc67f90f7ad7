#include "core/route/route_context.hpp"

#include "core/fallible_order_key.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/route/path/waiting_place.hpp"

namespace mqb::core {

namespace {

route_definition with_order_warning(route_definition definition, logger& log) {
    if (auto* key = definition.order_by.target<fallible_order_key>())
        key->warn = [&log, route = definition.name](const std::string& text) { log.write(log_level::warning, route, "order_by", text); };
    return definition;
}

std::vector<limiting_part> metered_parts(const route_definition& route) {
    std::vector<limiting_part> parts{{"input", route.input.path, route.input.type}};
    for (const auto* steps : {&route.input.middlewares, &route.output.middlewares})
        for (auto step = steps->rbegin(); step != steps->rend(); ++step) parts.push_back({"step", step->path, step->type});
    parts.push_back({"output", route.output.path, route.output.type});
    return parts;
}

bool uses_waiting_store(const route_context& route) {
    const route_definition& written = route.definition;
    if (route.environment.waiting == nullptr || !written.replayed_route.empty()) return false;
    return route.waits_in == waiting_place::store || (written.has_stored_messages && !written.requires_exactly_once && !route.uses_stamps);
}

std::unique_ptr<resume_notes> notes_for(const route_context& route) {
    constexpr std::uint64_t min_budget = 64U << 20U;
    if (route.waits_in == waiting_place::step && !route.reads_waiting_store) return nullptr;
    return std::make_unique<resume_notes>(route.definition.output, 8 * std::max(route.definition.max_in_flight_bytes, min_budget));
}

}  // namespace

route_context::route_context(route_definition written, const route_environment& in, route_hooks hooks)
    : uses_stamps(core::uses_stamps(written, in.endpoints, in.middlewares)),
      definition(with_order_warning(effective_definition(std::move(written), in.endpoints, in.middlewares), in.log)), environment(in),
      waits_in(uses_stamps ? waiting_place::step : waiting_place_of(definition, in.middlewares)),
      reads_waiting_store(uses_waiting_store(*this)), notes(notes_for(*this)),
      waiter(box, *clock, in.executor, std::move(hooks.before_events)),
      shutdown(*clock, definition.shutdown_timeout, std::move(hooks.on_late), [this] { return hand_over_overdue_stop(); }),
      meter(metered_parts(definition), 1 + definition.input.middlewares.size()), on_failure_(std::move(hooks.on_failure)) {
    if (definition.has_stored_messages && definition.replayed_route.empty() && in.waiting != nullptr && !reads_waiting_store)
        warn({}, "its waiting messages are not sent, because the route is exactly once; use `mqbridge dlq give-up`, and replay them");
}

ledger_totals route_context::totals() const noexcept {
    using all = ledger_totals;
    ledger_totals sum = counters.totals();
    const ledger_totals stored = counters_of_stored.totals();
    for (const auto member : {&all::received, &all::delivered, &all::replied, &all::filtered, &all::duplicate, &all::discarded,
                              &all::dead_lettered, &all::rejected, &all::nacked, &all::returned, &all::in_flight, &all::postponed})
        sum.*member += stored.*member;
    return sum;
}

void route_context::fail(std::string cause, bool needs_operator, cause_code code) {
    if (shutdown.has_failed()) return;
    shutdown.fail();
    status.set_failure(std::move(cause), needs_operator, code);
    if (on_failure_ && !shutdown.has_ended()) on_failure_();
}

void route_context::fail_call(std::string_view path, const call& failed, std::string_view problem, core::status answer) {
    std::string reason{failed.texts.best(whole_call)};
    if (reason.empty()) reason = std::string{problem} + ": " + std::string{to_text(answer)};
    fail(std::string{path} + ": " + reason);
}

bool route_context::hand_over_overdue_stop() {
    const std::string cause = status.failure_cause().value_or(shutdown.timeout_cause());
    return observer != nullptr && observer->adopt_overdue_stop(cause);
}

std::string explanation_of(const call& ended, status answer) {
    const std::string_view text = ended.texts.best(whole_call);
    return std::string{text.empty() ? to_text(answer) : text};
}

}  // namespace mqb::core
