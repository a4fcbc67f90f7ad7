#include "core/route.hpp"

#include "core/route/running_route.hpp"

namespace mqb::core {

namespace {

bool window_follows_concurrency(const route_definition& route, promises top) noexcept {
    return route.divides_by_key(top) || (route.concurrency > 1 && !route.keep_order && !top.has(promises::order_granted));
}

}  // namespace

send_shape route_definition::sends_to(promises top) const noexcept {
    send_shape out;
    const bool is_divided = divides_by_key(top);
    const bool needs_order = keep_order || (order_by && top.has(promises::needs_serial_sends));
    out.one_by_one = needs_order && !top.has(promises::ordered_retry) && !requires_exactly_once;
    if (has_workers() || (is_divided && !out.one_by_one)) out.slots = concurrency;
    if (out.slots == 1 && top.has(promises::concurrent | promises::ordered_retry)) {
        out.window = window_follows_concurrency(*this, top) ? concurrency : std::max(send_window, 1u);
    }
    // A key's share of a batch is small: on an output that takes long for each send, however large, the next ones go together. Not where
    // what comes behind a failure has to wait for it.
    out.joins = out.slots > 1 && !has_workers() && !out.one_by_one && !top.has(promises::ordered_retry);
    if (out.joins) out.window = 2 * out.slots;
    return out;
}

std::uint32_t route_definition::widest_window(promises top) const noexcept {
    const send_shape shape = sends_to(top);
    const bool pipelines = shape.slots == 1 && !shape.one_by_one && top.has(promises::concurrent | promises::ordered_retry);
    if (!pipelines || sends_requests || window_follows_concurrency(*this, top)) return shape.window;
    return std::max(shape.window, send_window_ceiling);
}

std::unique_ptr<timers> route_environment::clock_for(mailbox& box) const {
    return clocks ? clocks(box) : std::make_unique<asio_timers>(executor, box);
}

route::route(route_definition definition, const route_environment& in)
    : running_(std::make_shared<running_route>(std::move(definition), in)) {}

route::~route() = default;

void route::start(std::function<void()> on_ended) { running_->start(std::move(on_ended)); }
void route::stop() { running_->stop(); }
void route::pause() { running_->pause(); }
void route::resume() { running_->resume(); }
void route::abandon(std::string cause) { running_->abandon(std::move(cause)); }
void route::set_blocked(std::string cause) { running_->set_blocked(std::move(cause)); }
void route::ask_lag(std::function<void()> told) { running_->ask_lag(std::move(told)); }

void route::control_input(std::string name, std::string request, control_callback done) {
    running_->control_input(std::move(name), std::move(request), std::move(done));
}
route_snapshot route::snapshot() const { return running_->snapshot(); }
route_state route::state() const { return running_->current_state(); }
const route_definition& route::definition() const noexcept { return running_->definition(); }

}  // namespace mqb::core
