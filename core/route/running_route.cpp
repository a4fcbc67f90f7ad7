#include "core/route/running_route.hpp"

#include "core/points/route_points.hpp"
#include "core/route/path/flight_sender.hpp"
#include "core/route/path/route_reader.hpp"
#include "core/route/route_startup.hpp"
#include "core/route/stalls/message_skipper.hpp"
#include "core/waiting/waiting_room.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include <exception>
#include <utility>

namespace mqb::core {

namespace {

failure_policy policy_for(const route_context& context, const send_plan& plan) {
    const route_definition& route = context.definition;
    failure_policy policy;
    policy.route = route.name;
    policy.input = route.input.path;
    policy.on_error = route.on_error;
    policy.max_deliveries = route.max_deliveries;
    policy.counts_source_deliveries = route.counts_source_deliveries;
    policy.retries_from_memory = !route.requires_exactly_once;
    policy.stop_after = route.dead_letters.stop_after;
    policy.discards_unstored = route.dead_letters.discards_unstored && !route.drain;
    policy.receipts = context.links.receipts.get();
    policy.replies_early = plan.relays_replies;
    if (context.observer != nullptr) policy.watcher = context.observer->watcher();
    policy.first_pause = route.first_again;
    policy.longest_pause = route.longest_again;
    return policy;
}

}  // namespace

// The parts that messages pass: reader -> queue -> sender. The last two members step in if one does not get through.
struct running_route::message_path {
    message_path(route_context& context, route_health& health, route_tasks& tasks, route_endpoints& endpoints, const send_plan& chosen,
                 const failure_policy& policy)
        : plan(chosen), input(*endpoints.input), book(*input.book),
          room(context.notes ? std::make_unique<waiting_room>(context, endpoints.source(), book, policy, input.leaf) : nullptr),
          settled_at(room ? *room : endpoints.source()), queue(context.definition, plan, settled_at, endpoints.entries),
          flushes(context, context.definition.output.path), reader(context, health, tasks, queue, input, endpoints.source(), room.get()),
          sender(context, health, plan, queue, flushes, input, settled_at, endpoints.gate ? &*endpoints.gate : nullptr, room.get()),
          stalls(context, health, plan, queue, reader, input, tasks.positions().destinations()),
          skipper(context, health, tasks, stalls, reader, sender, input, room.get()) {
        for (publisher* entry : endpoints.entries) flushes.add_target(*entry);
        endpoints.room = room.get();
    }

    [[nodiscard]] bool has_calls() const noexcept { return reader.is_receiving() || queue.taken() != 0 || flushes.is_pending(); }
    [[nodiscard]] bool is_idle() const noexcept { return !has_calls() && queue.is_empty(); }

    const send_plan plan;
    const input_chain& input;
    ledger& book;
    const std::unique_ptr<waiting_room> room;  // null unless messages can leave a send to wait
    consumer& settled_at;
    dispatch_queue queue;
    flusher flushes;
    route_reader reader;
    flight_sender sender;
    stall_watch stalls;
    message_skipper skipper;
};

running_route::running_route(route_definition definition, const route_environment& in)
    : context_(std::make_unique<route_context>(std::move(definition), in,
                                               route_hooks{[this] { on_failure(); }, [this] { on_late(); }, [this] { check_fence(); }})),
      health_(std::make_unique<route_health>(*context_)), tasks_(std::make_unique<route_tasks>(*context_, *health_)),
      endpoints_(std::make_unique<route_endpoints>(*context_, *health_)),
      startup_(std::make_unique<route_startup>(*context_, *health_, *tasks_, *endpoints_)) {}

running_route::~running_route() = default;

// What other threads may call.

void running_route::start(std::function<void()> on_ended) {
    on_ended_ = std::move(on_ended);
    context_->status.note_start();
    boost::asio::co_spawn(context_->environment.executor, run(shared_from_this()), boost::asio::detached);
}

void running_route::stop() { context_->requests.stop(); }
void running_route::pause() { context_->requests.set_paused(true); }
void running_route::resume() { context_->requests.set_paused(false); }
void running_route::abandon(std::string cause) { context_->status.abandon(std::move(cause)); }
void running_route::set_blocked(std::string cause) { context_->status.set_blocked(std::move(cause)); }
void running_route::ask_lag(std::function<void()> told) { context_->requests.ask_lag(std::move(told)); }
route_state running_route::current_state() const { return context_->status.current_state(); }
const route_definition& running_route::definition() const noexcept { return context_->definition; }

void running_route::control_input(std::string name, std::string request, control_callback done) {
    context_->requests.control_input(std::move(name), std::move(request), std::move(done));
}

route_snapshot running_route::snapshot() const {
    route_snapshot view = context_->status.snapshot(context_->counters, context_->bytes_in_flight, *context_->clock);
    if (context_->reads_waiting_store) view.totals = context_->totals();
    view.lag = context_->requests.lag();
    if (view.state == route_state::running || view.state == route_state::draining) view.limits = context_->meter.recent();
    const bool has_backlog = view.lag && (view.lag->messages.value_or(0) != 0 || view.lag->bytes.value_or(0) != 0);
    view.is_idle = !view.limits.empty() && view.totals.in_flight == 0 && !has_backlog && context_->meter.is_source_silent();
    if (context_->points != nullptr) view.points = context_->points->summaries();
    return view;
}

// The lifecycle.

boost::asio::awaitable<void> running_route::run(std::shared_ptr<running_route> self) {
    bool is_closed = false;
    try {
        is_closed = co_await self->live();
    } catch (const std::exception& error) { self->context_->fail_permanently(std::string{"internal error: "} + error.what()); }
    if (!is_closed) self->leave_behind();
    self->finish();
}

// Returns whether everything was closed.
boost::asio::awaitable<bool> running_route::live() {
    const auto& unconnected_routes = context_->environment.unconnected_routes;
    const bool is_created = co_await create();
    bool is_connected = false;
    if (is_created) is_connected = co_await startup_->connect();
    if (unconnected_routes) --*unconnected_routes;
    if (is_connected && unconnected_routes) co_await startup_->await_other_routes();
    if (is_connected && !definition().connect_only) co_await move_messages();
    bool is_resting = true;
    if (is_created)
        is_resting = co_await come_to_rest();
    else
        stop_links();
    if (!is_resting || !endpoints_->stuck.empty()) co_return false;
    co_return co_await close();
}

boost::asio::awaitable<bool> running_route::create() {
    const bool has_chains = co_await startup_->create_chains();
    if (!has_chains) co_return false;
    const input_chain& input = *endpoints_->input;
    const auto promised = promises_of(definition(), context_->environment.endpoints, context_->environment.middlewares);
    const send_plan plan = promised ? plan_sends(definition(), input.leaf, promised->input, promised->output)
                                    : plan_sends(definition(), input.leaf, std::nullopt, endpoints_->output->top_promises);
    failure_policy policy = policy_for(*context_, plan);
    policy.store = endpoints_->dead_letters.get();
    policy.listener = this;
    input.book->set_policy(policy);
    input.book->set_most_bytes(definition().max_in_flight_bytes);
    auto creating_slots = startup_->create_slots(plan, shared_from_this());
    const bool has_slots = co_await std::move(creating_slots);
    if (has_slots) path_ = std::make_unique<message_path>(*context_, *health_, *tasks_, *endpoints_, plan, policy);
    co_return has_slots;
}

// The main loop. It starts receives and sends; their completions, and everything that follows from them, run in deliver_all.
boost::asio::awaitable<void> running_route::move_messages() {
    route_context& context = *context_;
    message_path& path = *path_;
    context.requests.open();
    context.meter.set_wait(route_wait::nothing);
    for (;;) {
        check_fence();
        context.box.deliver_all();
        serve_requests();
        path.skipper.update();
        const bool has_due = path.reader.read_due();
        const bool has_read = path.reader.read() || has_due;
        const bool has_sent = send_ready();
        context.publish_bytes(path.book.bytes());
        if (!health_->outage_cause().empty()) endpoints_->publish_next_try();  // a link schedules it after reporting the loss
        if (is_over()) co_return;
        if (health_->is_paused() && !health_->is_paused_for(cause_code::waiting_unwritable))
            context.status.set_quiet(!path.reader.is_receiving() && path.queue.is_empty() && context.links.batches_read_ahead == 0);
        tasks_->update(path.queue.taken() != 0);
        path.stalls.update();
        if (path.room) path.room->report(path.queue.is_empty());
        if (!has_read && !has_sent && !context.box.has_mail()) {
            context.meter.set_wait(current_wait());
            co_await context.waiter.next_events();
            context.meter.set_wait(route_wait::nothing);
        } else if (context.waiter.must_yield()) {
            co_await context.waiter.yield();
        }
    }
}

// An output may hold a send until more messages come, so it is flushed when none will.
bool running_route::send_ready() {
    message_path& path = *path_;
    const bool has_sent = path.sender.send_ready();
    const bool may_flush = path.plan.may_flush_early && !context_->shutdown.has_failed() && !context_->shutdown.is_late();
    if (may_flush && path.queue.taken() != 0 && path.reader.expects_no_batch()) {
        for (const route_slot& slot : path.queue.slots())
            if (slot.busy != 0) path.flushes.flush_new(slot.number);
    }
    return has_sent;
}

bool running_route::is_over() const noexcept {
    if (context_->shutdown.is_too_late()) return true;
    if (!path_->is_idle()) return false;
    if (context_->shutdown.is_stopping()) return !path_->reader.may_read();
    if (path_->room && !path_->room->is_empty()) return false;
    return path_->reader.has_ended() && path_->book.is_empty() && !context_->links.hold_messages();
}

route_wait running_route::current_wait() const noexcept {
    const ledger& book = path_->book;
    const std::uint32_t sending = path_->sender.sending();
    const std::uint32_t flights = path_->queue.taken();
    if (health_->is_paused()) return route_wait::resumption;
    if (health_->is_in_trouble() && sending == 0 && (flights != 0 || book.has_waiting())) return route_wait::output;
    if (path_->reader.is_waiting()) return sending != 0 ? route_wait::both : route_wait::input;
    if (context_->links.settling() > sending || (sending == 0 && path_->sender.is_settling())) return route_wait::settlement;
    const bool acks_fill_budget = !book.has_room_for_bytes() && book.calls_in_flight() > flights;
    return flights == 0 || acks_fill_budget ? route_wait::input : route_wait::output;
}

void running_route::serve_requests() {
    operator_requests& requests = context_->requests;
    check_fence();
    if (requests.wants_stop() && !context_->shutdown.is_stopping() && !begin_emptying()) begin_hurrying();
    requests.serve(path_->book);
    if (path_->room) follow_waiting_store();
    const bool would_lose_waiting = context_->shutdown.empties_source() && path_->room && path_->room->in_memory().count() != 0;
    if (would_lose_waiting && path_->stalls.skip_refusal({}).empty()) path_->room->give_up_late();
    const bool wants_pause = requests.wants_pause();
    if (wants_pause == health_->is_paused() || context_->shutdown.is_stopping()) return;
    if (wants_pause) {
        path_->reader.interrupt();
        health_->pause();
    } else {
        context_->links.reads = chain_links::reading::ahead;  // also for a receive that began in the pause
        path_->book.resume();
        health_->resume();
    }
}

void running_route::follow_waiting_store() {
    constexpr cause_code code = cause_code::waiting_unwritable;
    const std::string_view obstacle = path_->room->obstacle();
    if (!obstacle.empty() && !health_->is_paused()) on_halt(code, obstacle);
    if (!health_->is_paused_for(code)) return;
    if (context_->requests.has_operator_paused()) return health_->pause();
    if (obstacle.empty()) context_->requests.end_own_pause();
}

// What the ledger reports.

void running_route::on_skipped(std::string_view problem) { path_->skipper.on_skipped(problem); }
void running_route::on_dead_lettered(std::size_t count, const failure_note& last) { health_->note_dead_letters(count, last); }
std::string running_route::without_secrets(std::string_view text) const { return context_->log.without_secrets(text); }

// Trouble with the dead letters pauses the route, because an outage or a wrong schema must not drain a source into them.
void running_route::on_halt(cause_code code, std::string_view why) {
    const bool is_undeliverable = code == cause_code::message_refused || code == cause_code::record_unreadable;
    if (is_undeliverable) return context_->fail_permanently(std::string{why}, code);
    if (context_->shutdown.is_stopping()) return;
    if (definition().drain) return context_->fail(std::string{why}, false, code);
    if (context_->requests.note_own_pause() && health_->is_paused() && !health_->is_paused_for(cause_code::waiting_unwritable)) return;
    path_->reader.interrupt();
    health_->pause(std::string{why}, code);
}

// The shutdown. route_shutdown.hpp defines its phases.

// Messages that have been read but not sent stay unsettled, so the source redelivers them.
void running_route::check_fence() {
    route_observer* const observer = context_->observer;
    if (observer == nullptr || context_->shutdown.is_fenced() || !health_->has_connected() || !observer->is_fenced()) return;
    context_->requests.note_own_stop();
    if (!context_->shutdown.is_stopping()) begin_hurrying();
    context_->shutdown.note_fence();
    path_->sender.cancel_sends();
}

// What a source keeps only in this process is sent first, as far as there is time. Returns whether the route is emptying its source.
bool running_route::begin_emptying() {
    route_shutdown& shutdown = context_->shutdown;
    if (health_->is_paused() || shutdown.is_late() || shutdown.has_failed()) return false;
    if (!path_->input.leaf.has(promises::emptied_at_stop)) return false;
    if (context_->observer != nullptr && !context_->observer->drains_at_stop()) return false;
    if (shutdown.empties_source()) return true;
    shutdown.begin_emptying();
    path_->reader.announce_stop();
    endpoints_->end_paces();
    path_->reader.interrupt();
    shutdown.start_timer();
    health_->publish_state();
    return true;
}

// Sends in flight go on. What waits for a retry returns to the source.
void running_route::begin_hurrying() {
    path_->sender.note_stop();
    path_->sender.cancel_backoffs();
    endpoints_->hurry();
    path_->reader.interrupt();
}

void running_route::on_failure() {
    if (path_) {
        path_->reader.interrupt();
        path_->sender.cancel_backoffs();
    }
    endpoints_->hurry();
    context_->waiter.wake();
}

// Four fifths of the shutdown timeout have passed, so every call in flight is cancelled.
void running_route::on_late() {
    if (!endpoints_->input) return;
    if (path_) {
        path_->reader.interrupt();
        path_->sender.cancel_sends();
        path_->sender.cancel_backoffs();
        path_->flushes.cancel();
    }
    endpoints_->dead_letter_flusher.cancel();
    endpoints_->input->book->cancel_burials();
    if (path_ && path_->room) path_->room->give_up();
    stop_links();
}

void running_route::stop_links() {
    tasks_->stop();
    endpoints_->stop_links();
}

// Waits for the outcome of everything in flight. Returns false if a call has outlasted the shutdown timeout.
boost::asio::awaitable<bool> running_route::come_to_rest() {
    route_shutdown& shutdown = context_->shutdown;
    route_waiter& waiter = context_->waiter;
    chain_links& links = context_->links;
    message_path& path = *path_;
    reconnecting_publisher& output = *endpoints_->output->link;
    if (shutdown.empties_source() && !path.reader.has_ended() && shutdown.is_late())
        context_->fail(definition().input.path +
                       ": was not drained within the shutdown timeout; its remaining messages are lost when this process exits");

    // 1. Nothing new begins.
    shutdown.start_timer();
    shutdown.begin_finishing();
    tasks_->wind_down();
    path.book.stop_presenting();
    path.skipper.stop();
    path.stalls.stop();
    context_->requests.close();
    health_->stop();

    // 2. The flights end, the output is flushed, and what was not sent returns to the source.
    while (!shutdown.is_too_late() && !path.is_idle()) {
        send_ready();
        if (path.has_calls() || links.settling() != 0) co_await waiter.next_events();
    }
    if (!shutdown.is_too_late()) {
        co_await path.flushes.finish(&output);
        if (path.room) path.room->wind_down();
        while (path.room && !shutdown.is_late() && path.room->is_writing()) co_await waiter.next_events();
        if (path.room) path.room->give_up();
        path.input.give_back(links);
        while (!shutdown.is_too_late() && links.settling() != 0) co_await waiter.next_events();
        path.book.return_waiting();
    }

    // 3. The source records the settlements, and the dead letters are written.
    while (!shutdown.is_late() && path.book.unrecorded() != 0 && !path.input.link->has_given_up()) co_await waiter.next_events();
    while (!shutdown.is_late() && links.settling() != 0) co_await waiter.next_events();  // a fanin still acknowledges the last dead letters
    if (!shutdown.is_too_late()) co_await endpoints_->dead_letter_flusher.finish(nullptr);
    path.book.give_up();
    path.reader.cancel_delay();

    // 4. The tasks make their last calls, and then nothing reconnects.
    co_await tasks_->finish(path.reader.has_ended(), output);
    stop_links();
    while (!shutdown.is_too_late() && !is_at_rest()) co_await waiter.next_events();
    context_->publish_bytes(path.book.bytes());
    if (is_at_rest()) co_return true;
    context_->fail(shutdown.timeout_cause());
    co_return false;
}

bool running_route::is_at_rest() const noexcept {
    return path_->is_idle() && !path_->reader.is_waiting() && startup_->is_at_rest() && health_->is_at_rest() && tasks_->is_at_rest() &&
           endpoints_->is_at_rest() && path_->stalls.is_at_rest() && path_->skipper.is_at_rest() &&
           (!path_->room || path_->room->is_at_rest());
}

boost::asio::awaitable<bool> running_route::close() {
    const bool is_closed = co_await endpoints_->close_all();
    context_->shutdown.cancel_timer();
    startup_->cancel_timeout();
    health_->stop();
    while (context_->shutdown.is_timer_pending() || !startup_->is_at_rest() || !health_->is_at_rest())
        co_await context_->waiter.next_events();
    while (context_->box.deliver_all()) {}
    co_return is_closed;
}

// A call of this route is still inside a plugin, so nothing of the route may ever be destroyed.
void running_route::leave_behind() {
    for (const auto& worker : endpoints_->workers) worker->stop();
    struct left_behind {
        std::shared_ptr<running_route> route;
        left_behind* next;
    };
    static std::atomic<left_behind*> all{nullptr};
    auto* mine = new left_behind{shared_from_this(), all.load()};
    while (!all.compare_exchange_weak(mine->next, mine)) {}
    context_->status.note_abandoned_call();
}

void running_route::finish() {
    route_shutdown& shutdown = context_->shutdown;
    shutdown.end();
    if (!shutdown.has_failed()) health_->log_dead_letters();  // a failure has its own line
    const ledger_totals totals = context_->counters.totals();
    if (endpoints_->input && endpoints_->input->book->count_held() != totals.in_flight)
        context_->fail_permanently("internal error: the number of messages in the ledger differs from its in-flight counter");
    if (const ledger_totals both = context_->totals(); !both.is_exact())
        context_->fail_permanently("the ledger does not add up: received " + std::to_string(both.received) + ", accounted " +
                                   std::to_string(both.accounted()));
    route_state end = context_->requests.wants_stop() ? route_state::stopped : route_state::completed;
    if (shutdown.has_failed()) end = route_state::failed;
    context_->status.set_state(end, {});
    if (shutdown.has_failed()) context_->log.write_uncollapsed(log_level::error, definition().name, {}, "failed: " + snapshot().cause);
    if (on_ended_) on_ended_();
}

}  // namespace mqb::core
