#include "core/route/controls/route_tasks.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/schema/component_description.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

void add_essential_outputs(const endpoint_definition& output, std::vector<std::string>& names) {
    names.push_back(output.path + '.' + output.type);
    if (output.type != "fanout") return;
    for (const nested_definition& branch : output.nested) add_essential_outputs(branch.endpoint, names);
}

std::string end_request(const ledger_totals& totals) {
    const std::uint64_t undelivered = totals.dead_lettered + totals.rejected + totals.nacked + totals.returned + totals.in_flight;
    return undelivered == 0 ? "{}" : R"({"undelivered":)" + std::to_string(undelivered) + '}';
}

}  // namespace

route_tasks::route_tasks(route_context& context, const route_health& health)
    : context_(context), health_(health),
      positions_(context.definition, context.uses_stamps, *context.clock, context.log,
                 [&context](std::string cause, bool needs_operator) { context.fail(std::move(cause), needs_operator); }),
      tables_(context.definition, context.environment, *context.clock) {}

boost::asio::awaitable<bool> route_tasks::start(reconnecting_consumer& input, promises of_input, reconnecting_publisher& output) {
    positions_.start(input);
    while (positions_.is_starting() && !context_.is_interrupted()) co_await context_.waiter.next_events();
    if (positions_.is_starting() || context_.shutdown.has_failed()) co_return false;

    for (const auto& destination : positions_.destinations()) tables_.add_output(*destination.endpoint, *destination.link);
    tables_.start(input);
    if (of_input.has(promises::returns_failures)) {
        announcer_.emplace(input);
        output_ = &output;
        add_essential_outputs(context_.definition.output, essential_outputs_);
    }
    if (!context_.definition.connect_only) co_return true;
    while (!tables_.is_at_rest() && !context_.is_interrupted()) co_await context_.waiter.next_events();
    check_tables();
    co_return !context_.shutdown.has_failed();
}

// An output that reports an outage by itself may need a send to notice the recovery, so the input stays open while none is in flight.
state_announcer::state route_tasks::announced_state(bool has_flights) const {
    using state = state_announcer::state;
    const bool is_down = std::ranges::any_of(essential_outputs_, [this](const std::string& name) { return health_.is_down(name); });
    if (is_down && (has_flights || !output_->is_connected())) return state::disconnected;
    if (!health_.is_paused()) return state::accepting;
    return health_.is_paused_by_failure() ? state::paused_by_failure : state::paused;
}

void route_tasks::check_tables() {
    if (std::string cause = tables_.failure_at_end(); !cause.empty()) context_.fail_permanently(std::move(cause));
}

boost::asio::awaitable<void> route_tasks::finish(bool has_input_ended, publisher& output) {
    const route_shutdown& shutdown = context_.shutdown;
    if (!shutdown.has_failed() && !shutdown.is_fenced()) positions_.finish();
    while (positions_.is_finishing() && !shutdown.is_late()) co_await context_.waiter.next_events();
    const bool has_read_all = has_input_ended && !context_.requests.wants_stop();
    if (has_read_all) check_tables();
    co_await report_end(has_read_all && !shutdown.is_late(), output);
}

// Sends `input.ended`, at which some outputs commit the run or mark it as complete.
boost::asio::awaitable<void> route_tasks::report_end(bool is_complete, publisher& output) {
    const route_definition& route = context_.definition;
    const auto fail = [&](const std::string& reason) { context_.fail(route.output.path + ": " + reason); };
    const bool must_commit = !route.connect_only && !final_commit_option(route.output, context_.environment.endpoints).empty();
    if (must_commit && !is_complete) fail("nothing was committed, because the run was stopped; run it again");
    if (must_commit && context_.status.has_count("source_gaps")) fail("nothing was committed, because the input had a gap; run it again");
    if (!is_complete || context_.shutdown.has_failed()) co_return;

    end_notice_.id = "input.ended";
    end_notice_.request = end_request(context_.totals());
    end_notice_.result = output.control(end_notice_);
    while (end_notice_.is_pending() && !context_.shutdown.is_too_late()) co_await context_.waiter.next_events();
    const status answer = end_notice_.result;
    if (answer != status::pending) {
        const auto response = config_fields::read(end_notice_.answer);
        const std::string reason{response ? response->text("failed", "") : ""};
        if (!reason.empty()) fail(reason);
    }
    if (must_commit && answer != status::ok) fail("the commit was not confirmed, so the destination has all messages or none of them");
    if (answer == status::pending || answer == status::ok || answer == status::unsupported) co_return;
    context_.warn(route.output.path, "failed to handle the end of the input: " + explanation_of(end_notice_, answer));
}

void route_tasks::stop() {
    positions_.stop();
    tables_.stop();
}

}  // namespace mqb::core
