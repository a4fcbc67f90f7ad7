#include "core/route/route_endpoints.hpp"

#include "core/waiting/waiting_room.hpp"

#include <algorithm>

namespace mqb::core {

route_endpoints::route_endpoints(route_context& context, route_health& health) : context_(context), health_(health) {
    probes.push_back(std::make_unique<chain_probes>(context.meter, context.meter.of_route(), context.points));
}

void route_endpoints::on_link_state(std::string_view endpoint, link_state state, std::string_view cause) {
    health_.note_link_state(endpoint, state, cause);
    if (room != nullptr && endpoint.starts_with(context_.definition.input.path)) room->note_input_link(state);
}

void route_endpoints::on_state(bool connected, std::string_view cause) {
    if (context_.shutdown.has_failed()) return;
    if (!connected) {
        publish_next_try();
        health_.note_disconnected(cause);
    } else if (health_.has_connected() && input->link->is_connected() && output->link->is_connected() && context_.links.are_connected()) {
        health_.note_reconnected();
    }
}

// From the endpoint outward, each middleware passes on, settles or returns what it holds of these lanes.
void route_endpoints::on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t /*token*/) {
    if (!input) return;
    for (const auto& middleware : input->middlewares) middleware->lanes_ending(lanes, deadline_ns);
    if (room != nullptr) room->lanes_ending(lanes, deadline_ns);
}

void route_endpoints::publish_next_try(std::uint64_t creation_ns) {
    std::uint64_t earliest = creation_ns;
    const auto consider = [&](std::uint64_t due) {
        if (due != 0 && (earliest == 0 || due < earliest)) earliest = due;
    };
    if (input) consider(input->link->next_try_ns());
    if (output) consider(output->link->next_try_ns());
    consider(context_.links.next_try_ns());
    for (const auto& worker : workers) consider(worker->next_try_ns());
    context_.status.set_next_try(earliest);
}

void route_endpoints::end_paces() {
    context_.links.end_paces();
    for (const auto& worker : workers) worker->end_paces();
}

void route_endpoints::end_pauses() {
    context_.links.end_pauses();
    for (const auto& worker : workers) worker->end_pauses();
}

void route_endpoints::hurry() {
    context_.shutdown.begin_hurrying();
    end_pauses();
    if (!input) return;
    input->book->stop_presenting();
    context_.shutdown.start_timer();
}

void route_endpoints::stop_links() {
    if (input) input->link->stop();
    if (output) output->link->stop();
    context_.links.stop();
    for (const auto& worker : workers) worker->stop_links();
}

bool route_endpoints::is_at_rest() const noexcept {
    return input->book->is_at_rest() && input->link->is_at_rest() && output->link->is_at_rest() && context_.links.is_at_rest() &&
           !dead_letter_flusher.is_pending() && (!gate || gate->is_at_rest()) && std::ranges::all_of(workers, &route_worker::is_at_rest);
}

// A close that fails changes nothing: the part is discarded anyway, and what was settled stays settled.
template <class Side>
boost::asio::awaitable<bool> route_endpoints::close_part(Side& part, std::string_view path, occasion why) {
    route_shutdown& shutdown = context_.shutdown;
    auto closing = std::make_unique<awaited_call<call>>();
    closing->result = part.close(*closing);
    shutdown.note_awaited(std::string{path} + ": free");
    while (closing->is_pending() && !shutdown.is_too_late()) {
        if (why == occasion::route_ends || context_.is_interrupted()) shutdown.start_timer();
        co_await context_.waiter.next_events();
    }
    if (closing->is_pending()) {
        context_.fail(shutdown.timeout_cause());
        (void)closing.release();  // the plugin may still complete it
        co_return false;
    }
    shutdown.note_awaited();
    if (context_.observer != nullptr) context_.observer->on_closed();
    if (closing->result != status::ok && closing->result != status::unsupported)
        context_.warn(path, "close failed: " + explanation_of(*closing, closing->result));
    co_return true;
}

// Outermost first, because a middleware may use what it wraps until its own end. `base` is null if it could not be created.
template <class Side>
boost::asio::awaitable<bool> route_endpoints::close_stack(std::vector<std::unique_ptr<Side>>& middlewares, Side* base,
                                                          std::string_view path, occasion why) {
    while (!middlewares.empty()) {
        const bool is_closed = co_await close_part(*middlewares.back(), path, why);
        if (!is_closed) co_return false;
        middlewares.pop_back();
    }
    if (base == nullptr) co_return true;
    co_return co_await close_part(*base, path, why);
}

boost::asio::awaitable<bool> route_endpoints::close(input_chain& chain, occasion why) {
    return close_stack<consumer>(chain.middlewares, chain.book.get(), context_.definition.input.path, why);
}

boost::asio::awaitable<bool> route_endpoints::close(output_chain& chain, occasion why) {
    return close_stack<publisher>(chain.middlewares, chain.link.get(), context_.definition.output.path, why);
}

boost::asio::awaitable<bool> route_endpoints::close(route_worker& worker, occasion why) {
    const bool is_closed = co_await close_part(worker.top(), context_.definition.output.path, why);
    if (!is_closed) co_return false;
    worker.stop();
    while (!worker.has_ended()) co_await context_.waiter.next_events();
    co_return true;
}

boost::asio::awaitable<bool> route_endpoints::close_all() {
    bool is_closed = true;
    if (input) is_closed = co_await close(*input, occasion::route_ends);
    for (const auto& worker : workers)
        if (is_closed) is_closed = co_await close(*worker, occasion::route_ends);
    if (is_closed && output) is_closed = co_await close(*output, occasion::route_ends);
    if (is_closed && dead_letter_output) is_closed = co_await close_part(*dead_letter_output, dead_letters_path, occasion::route_ends);
    co_return is_closed;
}

}  // namespace mqb::core
