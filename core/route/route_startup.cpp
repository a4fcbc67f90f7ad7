#include "core/route/route_startup.hpp"

#include "core/ledger/endpoint_dead_letters.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/passing.hpp"
#include "core/route/chain/nested_chain.hpp"
#include "core/route/path/output_distance.hpp"
#include "core/route/stalls/lag_probe.hpp"

#include <utility>

namespace mqb::core {

namespace {

void report_retries(chain_links& links, route_context& context) {
    if (const auto& observer = context.environment.observer)
        links.on_retry = [observer](std::size_t messages) { observer->on_retry(messages); };
    links.on_inner_retry = std::bind_front(&inner_retries::add, &context.retries_inside);
}

}  // namespace

route_startup::route_startup(route_context& context, route_health& health, route_tasks& tasks, route_endpoints& endpoints)
    : context_(context), health_(health), tasks_(tasks), endpoints_(endpoints) {
    report_retries(context.links, context);
    if (route_.send_window_ceiling != 0) context.links.distance = std::make_shared<output_distance>();
}

void route_startup::on_timeout() {
    if (timeout_.was_cancelled || health_.has_connected()) return;
    const std::string& cause = health_.outage_cause();
    context_.fail("not connected within " + std::to_string(route_.startup_timeout->count()) + " ms" + (cause.empty() ? "" : ": " + cause));
}

chain_parts route_startup::parts_of(const route_definition& route) {
    chain_parts parts{route,        environment_.endpoints, environment_.middlewares, context_.log,
                      context_.box, *context_.clock,        context_.counters};
    parts.links = &context_.links;
    parts.directories = &environment_.directory_of;
    parts.probes = endpoints_.probes.front().get();
    parts.uses_stamps = context_.uses_stamps;
    return parts;
}

boost::asio::awaitable<bool> route_startup::keep_trying(std::function<attempt()> try_once) {
    constexpr std::uint64_t first_backoff_ns = 100'000'000;
    const auto is_interrupted = [this] { return context_.is_interrupted(); };
    backoff pauses{first_backoff_ns, to_ns(route_.reconnect_interval)};
    do {
        std::optional<failure> why = co_await try_once();
        if (!why) co_return true;
        if (!endpoints_.stuck.empty()) break;
        if (why->what == status::bad_config) context_.fail(why->text);
        if (why->what == status::bad_config || context_.requests.wants_stop()) break;
        health_.note_creation_failure(std::move(why->text));
        const std::uint64_t next_try_ns = later(context_.clock->now_steady(), pauses.next());
        endpoints_.publish_next_try(next_try_ns);
        co_await context_.waiter.sleep_until(next_try_ns, is_interrupted);
    } while (!is_interrupted());
    co_return false;
}

template <class Chain>
route_startup::attempt route_startup::keep_or_discard(boost::asio::awaitable<made<Chain>> creating, std::optional<Chain>& into) {
    made<Chain> created = co_await std::move(creating);
    if (created) {
        into.emplace(std::move(*created));
        for (const auto& middleware : into->middlewares) middleware->listen(&endpoints_);
    } else {
        const bool is_closed = co_await endpoints_.close(*created, route_endpoints::occasion::discarded);
        if (!is_closed) endpoints_.stuck.push_back(std::make_shared<Chain>(std::move(*created)));
    }
    co_return created.why;
}

boost::asio::awaitable<bool> route_startup::create_chains() {
    if (route_.startup_timeout) timeout_.start_after(to_ns(*route_.startup_timeout));
    auto creating_output = keep_trying([this] { return try_output(); });
    const bool has_output = co_await std::move(creating_output);
    if (!has_output) co_return false;
    endpoints_.output->link->listen(&endpoints_);

    if (route_.dead_letters.endpoint) {
        endpoints_.dead_letter_target = {{"", *route_.dead_letters.endpoint}};
        auto creating_target = keep_trying([this] { return try_dead_letters(); });
        const bool has_target = co_await std::move(creating_target);
        if (!has_target) co_return false;
    } else if (environment_.dead_letters != nullptr) {
        endpoints_.dead_letters = environment_.dead_letters->open(route_.name, route_.dead_letters.max_bytes, context_.box, context_.log);
    }

    auto creating_input = keep_trying([this] { return keep_or_discard(make_input(parts_of(route_)), endpoints_.input); });
    const bool has_input = co_await std::move(creating_input);
    if (has_input) endpoints_.input->book->listen(&endpoints_);
    co_return has_input;
}

route_startup::attempt route_startup::try_output() {
    if (route_.has_workers()) {
        endpoints_.shared_by_workers = route_;
        endpoints_.shared_by_workers.output.middlewares.clear();
    }
    chain_parts parts = parts_of(route_.has_workers() ? endpoints_.shared_by_workers : route_);
    parts.positions = &tasks_.positions();
    parts.positions->clear_outputs();
    parts.notes = context_.notes.get();
    return keep_or_discard(make_output(parts), endpoints_.output);
}

route_startup::attempt route_startup::try_dead_letters() {
    chain_parts parts = parts_of(route_);
    parts.dead_letters = dead_letter_role::destination;
    const auto nested = nested_of(parts, "dead_letters", endpoints_.dead_letter_target);
    auto creating = nested->make_publisher("");
    auto created = co_await std::move(creating);
    if (!created) co_return created.error();
    endpoints_.dead_letter_output = std::move(*created);
    publisher& output = *endpoints_.dead_letter_output;
    flusher& flushes = endpoints_.dead_letter_flusher;
    output.listen(&endpoints_);
    flushes.add_target(output);
    endpoints_.dead_letters = std::make_unique<endpoint_dead_letters>(output, [&flushes] { flushes.note_send_started(0); });
    co_return std::nullopt;
}

boost::asio::awaitable<bool> route_startup::create_slots(send_plan plan, std::shared_ptr<void> owner) {
    publisher& output = endpoints_.probes.front()->output();
    if (route_.has_workers()) endpoints_.gate.emplace(output, endpoints_.output->leaf_promises, context_.box);
    for (std::uint32_t slot = 0; slot < plan.slots; ++slot) {
        publisher* entry = &output;
        if (endpoints_.gate) {
            entry = &endpoints_.gate->add_door();
            endpoints_.probes.push_back(std::make_unique<chain_probes>(context_.meter, context_.meter.add_worker(), context_.points));
        } else if (plan.joins) {
            const buffer_publisher::limits limits{route_.batch_size, 0, route_.batch_bytes};
            entry =
                endpoints_.joiners.emplace_back(std::make_unique<buffer_publisher>(output, limits, false, context_.box, *context_.clock))
                    .get();
        }
        endpoints_.entries.push_back(entry);
    }
    if (!endpoints_.gate) co_return true;
    auto creating = keep_trying([this, &owner] { return try_workers(owner); });
    co_return co_await std::move(creating);
}

// Puts a worker in front of each entry that has none yet.
route_startup::attempt route_startup::try_workers(std::shared_ptr<void> owner) {
    for (std::size_t slot = endpoints_.workers.size(); slot < endpoints_.entries.size(); ++slot) {
        const auto worker = std::make_shared<route_worker>(*endpoints_.entries[slot], context_.box, environment_);
        report_retries(worker->links(), context_);
        chain_probes& probes = *endpoints_.probes[1 + slot];
        chain_parts parts{route_,
                          environment_.endpoints,
                          environment_.middlewares,
                          context_.log,
                          worker->box(),
                          worker->clock(),
                          context_.counters,
                          &worker->links(),
                          &environment_.directory_of,
                          slot,
                          &probes,
                          context_.uses_stamps};
        parts.notes = context_.notes.get();
        std::vector<std::unique_ptr<publisher>> stack;
        auto creating = wrap_output(parts, route_.output, endpoints_.output->leaf_promises, worker->base(), stack);
        const auto created = co_await std::move(creating);
        if (!created && stack.empty()) co_return created.error();
        if (created) stack.push_back(std::make_unique<passing_publisher>(probes.output()));
        worker->start(std::move(stack), owner);
        if (!created) {
            const bool is_closed = co_await endpoints_.close(*worker, route_endpoints::occasion::discarded);
            worker->stop();
            if (!is_closed) endpoints_.stuck.push_back(worker);
            co_return created.error();
        }
        worker->top().listen(&endpoints_);
        worker->on_next_try([&endpoints = endpoints_] { endpoints.publish_next_try(); });
        endpoints_.entries[slot] = &worker->top();
        endpoints_.workers.push_back(worker);
    }
    co_return std::nullopt;
}

boost::asio::awaitable<bool> route_startup::connect() {
    const input_chain& input = *endpoints_.input;
    const output_chain& output = *endpoints_.output;
    bool is_up = co_await connect_part<publisher>(*output.link, route_.output.path);
    for (const auto& middleware : output.middlewares)
        if (is_up) is_up = co_await connect_part(*middleware, route_.output.path);
    for (const auto& worker : endpoints_.workers)
        if (is_up) is_up = co_await connect_part(worker->top(), route_.output.path);
    if (is_up && endpoints_.dead_letter_output)
        is_up = co_await connect_part(*endpoints_.dead_letter_output, route_endpoints::dead_letters_path);
    if (is_up) is_up = co_await connect_part<consumer>(*input.book, route_.input.path);
    for (const auto& middleware : input.middlewares)
        if (is_up) is_up = co_await connect_part(*middleware, route_.input.path);
    if (is_up && route_.connect_only) is_up = co_await ask_permissions(*output.link, route_.output.path);
    if (is_up && route_.connect_only) is_up = co_await ask_permissions(*input.book, route_.input.path);

    // An output may have to read all its state for a task, so the timeout bounds those only in a check.
    if (!route_.connect_only) timeout_.cancel();
    if (is_up) is_up = co_await tasks_.start(*input.link, input.leaf, *output.link);
    if (tasks_.blocks_start() && !shutdown_.is_stopping()) endpoints_.hurry();
    timeout_.cancel();
    health_.note_startup_ended(is_up);
    co_return is_up;
}

template <class Side>
boost::asio::awaitable<bool> route_startup::connect_part(Side& part, std::string_view path) {
    operator_requests& requests = context_.requests;
    auto connecting = std::make_unique<awaited_call<call>>();
    connecting->result = part.connect(*connecting);
    shutdown_.note_awaited(std::string{path} + ": connect");
    bool has_cancelled = false;
    while (connecting->is_pending() && !shutdown_.is_too_late()) {
        if (std::is_same_v<Side, publisher> && awaits_output(*connecting) &&
            lag_probe_of(route_, endpoints_.input->leaf, environment_.endpoints)) {
            requests.open_for_lag();
            if (requests.is_lag_due()) {
                co_await probe_lag(*connecting);
                requests.close_for_lag();
                continue;
            }
        }
        if ((requests.wants_stop() && !shutdown_.is_stopping()) || (shutdown_.has_failed() && !has_cancelled)) {
            endpoints_.hurry();
            has_cancelled = true;
            part.cancel(*connecting);
        }
        if (connecting->is_pending()) co_await context_.waiter.next_events();
    }
    requests.close_for_lag();
    if (connecting->is_pending()) {
        context_.fail(shutdown_.timeout_cause());
        (void)connecting.release();  // the plugin may still complete it
        co_return false;
    }
    shutdown_.note_awaited();
    if (shutdown_.is_stopping()) co_return false;
    if (connecting->result == status::ok || connecting->result == status::unsupported) co_return true;
    context_.fail_call(path, *connecting, "cannot connect", connecting->result);
    co_return false;
}

// Finds out what the first message would, for a route that only connects.
template <class Side>
boost::asio::awaitable<bool> route_startup::ask_permissions(Side& endpoint, std::string_view path) {
    permissions_.id = "permissions";
    permissions_.request = "{}";
    permissions_.result = endpoint.control(permissions_);
    while (permissions_.is_pending() && !context_.is_interrupted()) co_await context_.waiter.next_events();
    if (permissions_.result == status::rejected) context_.fail(std::string{path} + ": " + std::string{permissions_.texts.best(whole_call)});
    if (permissions_.result == status::ok) {
        if (const auto response = config_fields::read(permissions_.answer)) context_.status.add_created(response->texts("created"));
    }
    co_return !permissions_.is_pending() && !shutdown_.has_failed();
}

bool route_startup::awaits_output(const awaited_call<call>& connecting) const {
    return connecting.is_pending() && !health_.outage_cause().empty() && !context_.is_interrupted() && !shutdown_.is_stopping();
}

struct route_startup::lag_probe {
    explicit lag_probe(event_sink& target) : events(target) {}

    lag_probe_events events;
    endpoint_definition input;
    awaited_call<call> connecting;
    awaited_call<call> closing;
    std::unique_ptr<reconnecting_consumer> link;
};

// Serves lag requests until the route stops waiting for its output, or the probe fails for good.
boost::asio::awaitable<void> route_startup::probe_lag(const awaited_call<call>& connecting) {
    const auto probe = std::make_shared<lag_probe>(endpoints_);
    probe->input = lag_probe_of(route_, endpoints_.input->leaf, environment_.endpoints).value();
    auto creating = make_input_link(parts_of(route_), probe->input, /*is_lag_probe=*/true);
    auto created = co_await std::move(creating);
    if (!created) co_return;
    probe->link = std::move(*created);
    reconnecting_consumer& link = *probe->link;
    link.listen(&probe->events);
    probe->connecting.result = link.connect(probe->connecting);
    while (awaits_output(connecting) && !link.has_given_up()) {
        if (!probe->connecting.is_pending() || link.next_try_ns() != 0) context_.requests.serve(link);
        co_await context_.waiter.next_events();
    }
    link.stop();
    bool is_closing = false;
    while (probe->closing.is_pending() && !shutdown_.is_too_late()) {
        if (link.is_at_rest() && !std::exchange(is_closing, true)) probe->closing.result = link.close(probe->closing);
        if (context_.is_interrupted()) shutdown_.start_timer();
        if (probe->closing.is_pending()) co_await context_.waiter.next_events();
    }
    if (!probe->closing.is_pending()) co_return;
    context_.fail(shutdown_.timeout_cause());
    endpoints_.stuck.push_back(probe);
}

boost::asio::awaitable<void> route_startup::await_other_routes() {
    constexpr std::uint64_t max_wait_ns = 1'000'000'000;
    constexpr std::uint64_t interval_ns = 1'000'000;
    const timers& clock = *context_.clock;
    const auto is_interrupted = [this] { return context_.is_interrupted(); };
    const std::uint64_t deadline_ns = later(clock.now_steady(), max_wait_ns);
    while (*environment_.unconnected_routes != 0 && !is_interrupted() && clock.now_steady() < deadline_ns)
        co_await context_.waiter.sleep_until(later(clock.now_steady(), interval_ns), is_interrupted);
}

}  // namespace mqb::core
