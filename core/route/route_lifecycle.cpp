// route_lifecycle: running_route from its creation to its final status.
#include "core/route/running_route.hpp"

#include "core/fallible_order_key.hpp"
#include "core/ledger/endpoint_dead_letters.hpp"
#include "core/limits/chain_probes.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/passing.hpp"
#include "core/points/route_points.hpp"
#include "core/route/final_commit.hpp"
#include "core/route/lag_probe.hpp"
#include "core/route/nested_chain.hpp"
#include "core/route/operator_requests.hpp"
#include "core/route/output_distance.hpp"
#include "core/route/position_exchange.hpp"
#include "core/route/route_shutdown.hpp"
#include "core/route/route_status.hpp"
#include "core/route/stamp_roles.hpp"
#include "core/route/table_exchange.hpp"

#include <mqb/base/growing_window.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>

#include <time.h>

#include <algorithm>
#include <exception>
#include <utility>

namespace mqb::core {

// The life of a route: make, connect, move, come to rest, close.

namespace {
// A route that always has something to do lets the others of its thread run after so long.
constexpr std::uint64_t longest_turn_ns = 4'000'000;

// Some milliseconds coarse, and a few nanoseconds cheap.
std::uint64_t coarse_now() noexcept {
    timespec t{};
    ::clock_gettime(CLOCK_MONOTONIC_COARSE, &t);
    return static_cast<std::uint64_t>(t.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(t.tv_nsec);
}

route_definition with_order_warning(route_definition definition, logger& log) {
    if (auto* key = definition.order_by.target<fallible_order_key>())
        key->warn = [&log, route = definition.name](const std::string& text) { log.write(log_level::warning, route, "order_by", text); };
    return definition;
}

std::unique_ptr<limit_meter> limit_meter_for(const route_definition& route) {
    std::vector<limiting_part> parts{{"input", route.input.path, route.input.type}};
    for (const auto* steps : {&route.input.middlewares, &route.output.middlewares})
        for (auto step = steps->rbegin(); step != steps->rend(); ++step) parts.push_back({"step", step->path, step->type});
    parts.push_back({"output", route.output.path, route.output.type});
    return std::make_unique<limit_meter>(std::move(parts), 1 + route.input.middlewares.size());
}
}  // namespace

running_route::running_route(route_definition definition, const route_environment& in)
    : uses_stamps_(uses_stamps(definition, in.endpoints, in.middlewares)),
      definition_(with_order_warning(effective_definition(std::move(definition), in.endpoints, in.middlewares), in.log)), in_(in),
      log_(definition_.borrows_output ? borrower_log_ : in.log), own_clock_(in.clock_for(box_)),
      shutdown_(std::make_unique<route_shutdown>(
          clock_, definition_.shutdown_timeout, [this] { cancel_what_is_in_flight(); }, [this] { return hand_over_overdue_stop(); })),
      status_(std::make_unique<route_status>()), requests_(std::make_unique<operator_requests>(box_, *shutdown_)),
      meter_(limit_meter_for(definition_)) {
    probes_.push_back(std::make_unique<chain_probes>(*meter_, meter_->of_route(), points_));
    receive_.self = this;
    receive_.done = [](call& c, status answer) noexcept {
        auto& r = static_cast<receiving&>(c);
        r.pending = false;
        r.self->received(answer);
    };
    poll_.self = startup_.self = dead_letter_timer_.self = this;
    startup_.deliver = [](mail& m) noexcept {
        auto& t = static_cast<route_timer&>(m);
        t.pending = false;
        running_route& self = *t.self;
        if (t.was_cancelled || self.is_connected_ || self.shutdown_->has_failed()) return;
        self.fail("not connected within " + std::to_string(self.definition_.startup_timeout->count()) + " ms" +
                  (self.lost_cause_.empty() ? "" : ": " + self.lost_cause_));
    };
    poll_.deliver = [](mail& m) noexcept { static_cast<route_timer&>(m).pending = false; };
    dead_letter_timer_.deliver = [](mail& m) noexcept {
        auto& timer = static_cast<route_timer&>(m);
        timer.pending = false;
        if (!timer.self->shutdown_->is_stopping()) timer.self->log_dead_letters();
    };
    report_retries_of(links_);
    const auto on_failure = [this](std::string cause, bool needs_operator) { fail(std::move(cause), needs_operator); };
    positions_ = std::make_unique<position_exchange>(definition_, uses_stamps_, clock_, log_, on_failure);
    tables_ = std::make_unique<table_exchange>(definition_, in_, clock_);
}

void running_route::report_retries_of(chain_links& links) const {
    if (in_.observer) links.on_retry = [observer = in_.observer](std::size_t messages) { observer->on_retry(messages); };
}

running_route::~running_route() = default;

void running_route::start(std::function<void()> on_ended) {
    on_ended_ = std::move(on_ended);
    status_->note_start();
    boost::asio::co_spawn(in_.executor, run(shared_from_this()), boost::asio::detached);
}

void running_route::stop() { requests_->stop(); }
void running_route::pause() { requests_->set_paused(true); }
void running_route::resume() { requests_->set_paused(false); }
void running_route::abandon(std::string cause) { status_->abandon(std::move(cause)); }
void running_route::set_blocked(std::string cause) { status_->set_blocked(std::move(cause)); }
void running_route::ask_lag(std::function<void()> told) { requests_->ask_lag(std::move(told)); }

void running_route::control_input(std::string name, std::string request, control_callback done) {
    requests_->control_input(std::move(name), std::move(request), std::move(done));
}

boost::asio::awaitable<void> running_route::run(std::shared_ptr<running_route> self) {
    bool clean = false;
    try {
        const bool made = co_await self->make_chains();
        if (made) {
            const bool connected = co_await self->connect_all();
            if (self->in_.unconnected_routes) --*self->in_.unconnected_routes;
            if (connected && self->in_.unconnected_routes) co_await self->wait_for_other_routes();
            if (connected && !self->definition_.connect_only) co_await self->move_messages();
            clean = co_await self->come_to_rest();
            clean = clean && self->stuck_.empty();
        } else {
            if (self->in_.unconnected_routes) --*self->in_.unconnected_routes;
            self->stop_links();
            clean = self->stuck_.empty();
        }
        if (clean) clean = co_await self->close_all();
    } catch (const std::exception& e) { self->fail_permanently(std::string{"internal error: "} + e.what()); }
    if (!clean) self->leave_behind();
    self->finish();
}

// What could not be made now may be made later, unless its configuration is wrong. False: not any more.
boost::asio::awaitable<bool> running_route::pause_after(failure why, std::uint64_t pause_ns) {
    if (why.what == status::bad_config || requests_->wants_stop()) {
        if (why.what == status::bad_config) fail(std::move(why.text));
        co_return false;
    }
    log_.write(log_level::warning, definition_.name, {}, why.text);
    lost_cause_ = std::move(why.text);
    update_state();
    poll_.pending = true;
    const std::uint64_t until = later(clock_.now_steady(), pause_ns);
    note_next_try(until);
    clock_.wait_until(until, poll_);
    while (poll_.pending) {
        co_await until_mail();
        if (poll_.pending && (requests_->wants_stop() || shutdown_->has_failed())) clock_.cancel(poll_);
    }
    co_return !requests_->wants_stop() && !shutdown_->has_failed();
}

// The output first: nothing is read before it can be written.
boost::asio::awaitable<bool> running_route::connect_all() {
    bool connected = co_await connect_one(nullptr, output_->link.get(), definition_.output.path);
    for (auto& m : output_->middlewares)
        if (connected) connected = co_await connect_one(nullptr, m.get(), definition_.output.path);
    for (auto& slot : slots_)
        if (connected && slot.worker) connected = co_await connect_one(nullptr, slot.top, definition_.output.path);
    if (connected && dead_target_) connected = co_await connect_one(nullptr, dead_target_.get(), dead_letters_path);
    if (connected) connected = co_await connect_one(input_->book.get(), nullptr, definition_.input.path);
    for (auto& m : input_->middlewares)
        if (connected) connected = co_await connect_one(m.get(), nullptr, definition_.input.path);
    if (connected && definition_.connect_only) connected = co_await ask_permissions(publisher_side);
    if (connected && definition_.connect_only) connected = co_await ask_permissions(consumer_side);
    if (connected) connected = co_await compare_positions();
    if (connected) connected = co_await exchange_tables();
    is_connected_ = connected;
    status_->set_connected(connected);
    borrower_log_.is_connecting = false;
    if (startup_.pending) clock_.cancel(startup_);
    if (connected) lost_cause_.clear();
    update_state();
    co_return connected;
}

// An output may have to read all its state for this, so the startup timeout bounds only a check.
boost::asio::awaitable<bool> running_route::compare_positions() {
    if (startup_.pending && !definition_.connect_only) clock_.cancel(startup_);
    positions_->start(*input_->link);
    while (positions_->is_starting() && !shutdown_->has_failed() && !requests_->wants_stop()) co_await until_mail();
    if (positions_->is_starting() && !shutdown_->is_stopping()) begin_stopping();
    co_return !positions_->is_starting() && !shutdown_->has_failed();
}

boost::asio::awaitable<bool> running_route::exchange_tables() {
    for (const auto& output : positions_->destinations()) tables_->add_output(*output.endpoint, *output.link);
    tables_->start(*input_->link);
    if (!definition_.connect_only) co_return true;
    while (!tables_->is_at_rest() && !shutdown_->has_failed() && !requests_->wants_stop()) co_await until_mail();
    check_tables_at_end();
    co_return !shutdown_->has_failed();
}

void running_route::check_tables_at_end() {
    if (std::string cause = tables_->failure_at_end(); !cause.empty()) fail_permanently(std::move(cause));
}

boost::asio::awaitable<void> running_route::wait_for_other_routes() {
    constexpr std::uint64_t longest_wait_ns = 1'000'000'000, interval_ns = 1'000'000;
    const std::uint64_t until = later(clock_.now_steady(), longest_wait_ns);
    while (*in_.unconnected_routes != 0 && !requests_->wants_stop() && !shutdown_->has_failed() && clock_.now_steady() < until) {
        poll_.pending = true;
        clock_.wait_until(later(clock_.now_steady(), interval_ns), poll_);
        while (poll_.pending) co_await until_mail();
    }
}

boost::asio::awaitable<bool> running_route::connect_one(consumer* c, publisher* p, const std::string& path) {
    auto connecting = std::make_unique<awaited>();
    connecting->ends_with(c ? c->connect(*connecting) : p->connect(*connecting));
    shutdown_->note_awaited(path + ": connect");
    bool has_cancelled = false;
    while (!connecting->ended && !shutdown_->is_too_late()) {
        if (p && input_ && awaits_output(*connecting) && lag_probe_of(definition_, input_->leaf, in_.endpoints)) {
            requests_->open_for_lag();
            if (requests_->is_lag_due()) {
                co_await probe_lag(*connecting);
                requests_->close_for_lag();
                continue;
            }
        }
        const bool gives_up = shutdown_->has_failed() && !has_cancelled;
        if ((requests_->wants_stop() && !shutdown_->is_stopping()) || gives_up) {
            begin_stopping();
            has_cancelled = true;
            c ? c->cancel(*connecting) : p->cancel(*connecting);
        }
        if (!connecting->ended) co_await until_mail();
    }
    requests_->close_for_lag();
    if (!connecting->ended) {
        fail(shutdown_->timeout_cause());
        (void)connecting.release();  // the plugin may still complete it
        co_return false;
    }
    shutdown_->note_awaited();
    if (connecting->answer == status::ok || connecting->answer == status::unsupported)
        co_return !shutdown_->has_failed() && !shutdown_->is_stopping();
    if (!shutdown_->is_stopping()) {
        const auto text = connecting->texts.best(whole_call);
        fail(path + ": " + (text.empty() ? "cannot connect: " + std::string{to_text(connecting->answer)} : std::string{text}));
    }
    co_return false;
}

bool running_route::awaits_output(const awaited& output) const {
    return !output.ended && !lost_cause_.empty() && !requests_->wants_stop() && !shutdown_->has_failed() && !shutdown_->is_stopping();
}

struct running_route::lag_probe {
    explicit lag_probe(event_sink& target) : events(target) {}

    lag_probe_events events;
    endpoint_definition input;
    awaited connecting;
    awaited closing;
    std::unique_ptr<reconnecting_consumer> link;
};

// Serves lag requests until the route stops waiting for `output`, or the probe fails for good.
boost::asio::awaitable<void> running_route::probe_lag(const awaited& output) {
    const auto held = std::make_shared<lag_probe>(static_cast<event_sink&>(*this));
    held->input = lag_probe_of(definition_, input_->leaf, in_.endpoints).value();
    auto making = make_input_link(parts(definition_), held->input, /*is_lag_probe=*/true);
    auto instance = co_await std::move(making);
    if (!instance) co_return;
    held->link = std::move(*instance);
    reconnecting_consumer& link = *held->link;
    link.listen(&held->events);
    held->connecting.ends_with(link.connect(held->connecting));
    while (awaits_output(output) && !link.has_given_up()) {
        if (held->connecting.ended || link.next_try_ns() != 0) requests_->serve(link);
        co_await until_mail();
    }
    link.stop();
    bool is_closing = false;
    while (!held->closing.ended && !shutdown_->is_too_late()) {
        if (link.is_at_rest() && !std::exchange(is_closing, true)) held->closing.ends_with(link.close(held->closing));
        if (requests_->wants_stop() || shutdown_->has_failed()) shutdown_->start_timer();
        if (!held->closing.ended) co_await until_mail();
    }
    if (held->closing.ended) co_return;
    fail(shutdown_->timeout_cause());
    stuck_.push_back(held);
}

bool running_route::is_over() const noexcept {
    if (shutdown_->is_too_late()) return true;
    if (receive_.pending || is_flush_pending() || !ready_.empty() || queued_ != 0 || under_way_ != 0) return false;
    return shutdown_->is_stopping() ? !may_read() : (input_ended_ && input_->book->is_empty() && !links_.hold_messages());
}

boost::asio::awaitable<void> running_route::move_messages() {
    requests_->open();
    meter_->set_wait(route_wait::nothing);
    for (;;) {
        check_fence();
        box_.deliver_all();
        look_at_requests();
        const bool has_read = read();
        const bool has_sent = send_next();
        update_bytes();
        if (!lost_cause_.empty()) note_next_try();  // a link that was lost decides when after it has said so
        if (is_over()) co_return;
        if (paused_) look_if_quiet();
        if (announcer_) announce_state();
        if (!has_read && !has_sent && !box_.has_mail()) {
            meter_->set_wait(current_wait());
            co_await until_mail();
            meter_->set_wait(route_wait::nothing);
        } else if (coarse_now() - turn_began_ns_ >= longest_turn_ns) {
            co_await let_others_run();
        }
    }
}

boost::asio::awaitable<void> running_route::let_others_run() {
    auto yield = boost::asio::post(in_.executor, boost::asio::deferred);
    co_await std::move(yield);
    turn_began_ns_ = coarse_now();
}

boost::asio::awaitable<void> running_route::until_mail() {
    if (!box_.has_mail()) {
        auto wait = box_.async_wait(boost::asio::deferred);
        co_await std::move(wait);
        turn_began_ns_ = coarse_now();
    } else if (coarse_now() - turn_began_ns_ >= longest_turn_ns) {
        co_await let_others_run();
    }
    check_fence();  // before an overdue retry starts a send
    box_.deliver_all();
}

void running_route::look_at_requests() {
    check_fence();
    if (requests_->wants_stop() && !shutdown_->is_stopping() && !begins_emptying()) begin_stopping();
    requests_->serve(*input_->book);
    const bool wanted = requests_->wants_pause();
    if (wanted == paused_ || shutdown_->is_stopping()) return;
    if (wanted) return pause_for("paused");
    paused_ = false;
    links_.reads = chain_links::reading::ahead;  // also for a receive that began in the pause
    status_->set_quiet(false);
    input_->book->resume();
    log_.write_uncollapsed(log_level::info, definition_.name, {}, "resumed");
    update_state();
}

// What waits to be tried again comes again from the source.
void running_route::end_pauses() {
    flights_.each([this](flight& f) {
        if (f.timer.pending) clock_.cancel(f.timer);
    });
    links_.end_pauses();
    for (route_slot& s : slots_)
        if (s.worker) s.worker->end_pauses();
}

void running_route::stop_links() {
    positions_->stop();
    tables_->stop();
    if (input_) input_->link->stop();
    if (output_) output_->link->stop();
    links_.stop();
    for (route_slot& s : slots_)
        if (s.worker) s.worker->stop_links();
}

// What a source keeps in this process only is sent on first, as far as there is time.
bool running_route::begins_emptying() {
    if (paused_ || shutdown_->is_late() || shutdown_->has_failed() || !input_->leaf.has(promises::emptied_at_stop)) return false;
    if (in_.observer && !in_.observer->drains_at_stop()) return false;
    if (shutdown_->empties_source()) return true;
    shutdown_->begin_emptying();
    stop_word_.id = "input.stopping";
    stop_word_.request = "{}";
    stop_word_.done = [](call&, status) noexcept {};
    (void)input_->book->control(stop_word_);  // whatever it answers, it is read to its end
    links_.end_paces();
    for (route_slot& s : slots_)
        if (s.worker) s.worker->end_paces();
    if (receive_.pending) source_->cancel(receive_);
    if (poll_.pending) clock_.cancel(poll_);
    shutdown_->start_timer();
    update_state();
    return true;
}

void running_route::begin_stopping() {
    if (in_place_ && links_.phase_redelivers && gap_ == order_gap::harmless) gap_ = order_gap::none;
    shutdown_->begin_hurrying();
    end_pauses();
    if (input_) input_->book->stop_presenting();
    if (receive_.pending) source_->cancel(receive_);
    if (poll_.pending) clock_.cancel(poll_);
    shutdown_->start_timer();
}

// Messages that have been read but not sent stay unsettled, so the source redelivers them.
void running_route::check_fence() {
    if (!in_.observer || shutdown_->is_fenced() || !is_connected_ || !in_.observer->is_fenced()) return;
    requests_->note_own_stop();
    if (!shutdown_->is_stopping()) begin_stopping();
    shutdown_->note_fence();
    flights_.each([](flight& f) {
        if (f.at == flight::stage::sending) f.slot->top->cancel(f.send);
    });
}

void running_route::cancel_what_is_in_flight() {
    if (!input_) return;
    if (receive_.pending) source_->cancel(receive_);
    flights_.each([this](flight& f) {
        if (f.at == flight::stage::sending) f.slot->top->cancel(f.send);
        if (f.timer.pending) clock_.cancel(f.timer);
    });
    for (route_slot& s : slots_)
        if (s.flush.pending) s.top->cancel(s.flush);
    if (dead_flush_.pending) dead_target_->cancel(dead_flush_);
    input_->book->cancel_burials();
    stop_links();
}

// A queue can have handed over a whole send window just before the output slowed down. Cancelling those sends would repeat what they
// have written. Nothing is read or retried any more, so the stop still ends.
void running_route::extend_stop_after(const flight& completed) {
    const bool reads_queue = input_->leaf.has(promises::acknowledges) && input_->leaf.unit == settle_unit::message;
    if (!in_.observer || !reads_queue || shutdown_->drops_unsent() || shutdown_->empties_source()) return;
    const bool has_delivered = std::ranges::any_of(completed.outcomes, &outcome::delivered);
    if (has_delivered && in_.observer->extend_stop()) shutdown_->extend();
}

bool running_route::hand_over_overdue_stop() {
    const std::string cause = status_->failure_cause().value_or(shutdown_->timeout_cause());
    return in_.observer && in_.observer->adopt_overdue_stop(cause);
}

bool running_route::is_at_rest() const noexcept {
    return !receive_.pending && !is_flush_pending() && under_way_ == 0 && ready_.empty() && queued_ == 0 && !poll_.pending &&
           !startup_.pending && !dead_letter_timer_.pending && input_->book->is_at_rest() && input_->link->is_at_rest() &&
           output_->link->is_at_rest() && positions_->is_at_rest() && tables_->is_at_rest() && links_.is_at_rest() &&
           (!gate_ || gate_->is_at_rest()) &&
           std::ranges::all_of(slots_, [](const route_slot& s) { return !s.worker || s.worker->is_at_rest(); });
}

// Makes what a route consists of, again and again until it can be made, and decides how it will be used.

namespace {

constexpr std::uint64_t first_making_pause_ns = 100'000'000;

std::uint64_t in_nanoseconds(std::chrono::milliseconds time) {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::nanoseconds>(time).count());
}

bool contains_fanin(const endpoint_definition& input) {
    const auto is_merged = [&](const nested_definition& inner) { return input.type == "fanin" || contains_fanin(inner.endpoint); };
    return std::ranges::any_of(input.nested, is_merged);
}

void add_essential_outputs(const endpoint_definition& output, std::vector<std::string>& names) {
    names.push_back(output.path + '.' + output.type);
    if (output.type != "fanout") return;
    for (const nested_definition& branch : output.nested) add_essential_outputs(branch.endpoint, names);
}

}  // namespace

chain_parts running_route::parts(const route_definition& of) {
    return {of, in_.endpoints,         in_.middlewares, log_, box_, clock_, counters_, &links_, &in_.directory_of,
            0,  probes_.front().get(), uses_stamps_};
}

boost::asio::awaitable<bool> running_route::make_chains() {
    if (definition_.send_window_ceiling != 0) links_.distance = std::make_shared<output_distance>();
    if (definition_.startup_timeout) {
        startup_.pending = true;
        clock_.wait_until(later(clock_.now_steady(), in_nanoseconds(*definition_.startup_timeout)), startup_);
    }
    bool made = co_await make_the_output();
    if (made) made = co_await make_dead_letters();
    if (made) made = co_await make_the_input();
    if (made) {
        set_up();
        made = co_await make_workers();
    }
    co_return made;
}

// What is half made is closed before it is tried again. False: it does not come back from that, and is kept.
template <class Chain>
boost::asio::awaitable<bool> running_route::close_half_made(Chain chain) {
    constexpr bool is_input = std::is_same_v<Chain, input_chain>;
    const std::string& path = is_input ? definition_.input.path : definition_.output.path;
    bool closed = true;
    const auto close = [&](auto& one) {
        if constexpr (is_input)
            return close_one(&one, nullptr, path, unused::yes);
        else
            return close_one(nullptr, &one, path, unused::yes);
    };
    while (closed && !chain.middlewares.empty()) {
        closed = co_await close(*chain.middlewares.back());
        if (closed) chain.middlewares.pop_back();
    }
    if constexpr (is_input) {
        if (closed && chain.book) closed = co_await close(*chain.book);
    } else {
        if (closed && chain.link) closed = co_await close(*chain.link);
    }
    if (!closed) stuck_.push_back(std::make_shared<Chain>(std::move(chain)));
    co_return closed;
}

// Again and again, with growing pauses, unless the configuration is wrong or the route is to stop.
template <class Chain, class Make>
boost::asio::awaitable<bool> running_route::make_until_it_works(std::optional<Chain>& into, Make make) {
    backoff pauses{first_making_pause_ns, in_nanoseconds(definition_.reconnect_interval)};
    while (!into) {
        auto making = make();
        auto made = co_await std::move(making);
        if (made) {
            into.emplace(std::move(*made));
            break;
        }
        auto closing = close_half_made(std::move(*made));
        const bool closed = co_await std::move(closing);
        if (!closed) co_return false;
        auto waiting = pause_after(made.error(), pauses.next());
        const bool goes_on = co_await std::move(waiting);
        if (!goes_on) co_return false;
    }
    for (auto& m : into->middlewares) m->listen(this);
    co_return true;
}

boost::asio::awaitable<bool> running_route::make_the_output() {
    // Workers have middlewares of their own.
    without_middlewares_ = definition_;
    const bool has_workers = definition_.has_workers();
    if (has_workers) without_middlewares_.output.middlewares.clear();
    const route_definition& of = has_workers ? without_middlewares_ : definition_;
    auto making = make_until_it_works(output_, [this, &of] {
        positions_->clear_outputs();
        chain_parts of_output = parts(of);
        of_output.positions = positions_.get();
        return make_output(of_output);
    });
    const bool made = co_await std::move(making);
    if (made) output_->link->listen(this);
    co_return made;
}

boost::asio::awaitable<bool> running_route::make_the_input() {
    auto making = make_until_it_works(input_, [this] { return make_input(parts(definition_)); });
    const bool made = co_await std::move(making);
    if (made) input_->book->listen(this);
    if (made) source_ = &probes_.front()->input();
    co_return made;
}

boost::asio::awaitable<bool> running_route::make_dead_letters() {
    const dead_letters_definition& wanted = definition_.dead_letters;
    if (!wanted.endpoint) {
        if (in_.dead_letters) dead_letters_ = in_.dead_letters->open(definition_.name, wanted.max_bytes, box_, log_);
        co_return true;
    }
    dead_definition_ = {{"", *wanted.endpoint}};
    backoff pauses{first_making_pause_ns, in_nanoseconds(definition_.reconnect_interval)};
    chain_parts destination = parts(definition_);
    destination.dead_letters = dead_letter_role::destination;
    const auto nested = nested_of(destination, "dead_letters", dead_definition_);
    while (!dead_target_) {
        auto making = nested->make_publisher("");
        auto made = co_await std::move(making);
        if (made) {
            dead_target_ = std::move(*made);
            break;
        }
        auto waiting = pause_after(made.error(), pauses.next());
        const bool goes_on = co_await std::move(waiting);
        if (!goes_on) co_return false;
    }
    dead_target_->listen(this);
    dead_letters_ = std::make_unique<endpoint_dead_letters>(*dead_target_, [this] { hold(dead_flush_); });
    set_up_flush(dead_flush_, *dead_target_, dead_letters_path);
    co_return true;
}

// How many sends at a time, in what order, and what is done with a message that fails.
void running_route::set_up() {
    const auto promised = promises_of(definition_, in_.endpoints, in_.middlewares);
    const promises top = promised ? promised->output : output_->top_promises;
    const auto [slots, window, one_by_one, joins] = definition_.sends_to(top);
    window_ = window;
    const std::uint32_t widest = definition_.widest_window(top);
    if (widest > window) growth_ = std::make_unique<base::growing_window>(window, widest);
    if (one_by_one) keyed_.emplace(definition_.orders_by_key(top) ? definition_.order_by : keyed_queue::key_function{}, slots);
    joins_ = joins;
    may_flush_ = top.has(promises::concurrent | promises::ordered_retry);
    keeps_order_ = slots == 1 && widest > 1 && top.has(promises::ordered_retry);
    in_place_ = top.has(promises::ordered_retry) || definition_.keep_order || definition_.order_by != nullptr;
    if (definition_.requires_exactly_once) in_place_ = false;
    if (promised) {
        can_nack_ = (promised->input.dispositions & bit(disposition::nack)) != 0;
        can_reject_ = (promised->input.dispositions & bit(disposition::reject)) != 0;
        const bool redelivers = promised->input.has(promises::acknowledges) && !input_->leaf.has(promises::emptied_at_stop);
        // A fanin keeps the order of its durable inputs, and reports what that costs the others.
        const bool step_acks_early = input_->leaf.has(promises::acknowledges) && !promised->input.has(promises::acknowledges);
        const bool merges_durable = !step_acks_early && input_->leaf.has(promises::keeps_position) && contains_fanin(definition_.input);
        if (in_place_ && (redelivers || merges_durable)) gap_ = order_gap::none;
    }
    if (input_->leaf.has(promises::returns_failures)) {
        announcer_.emplace(*input_->link);
        add_essential_outputs(definition_.output, essential_outputs_);
    }
    wants_replies_ = (input_->leaf.dispositions & bit(disposition::reply)) != 0;
    const bool relays_replies = definition_.sends_requests && wants_replies_ && top.has(promises::responds);
    sends_singly_ = relays_replies && slots == 1 && top.has(promises::concurrent) && !in_place_ && !definition_.requires_exactly_once;
    constexpr std::uint64_t max_single_sends = 65536;
    if (sends_singly_) window_ = static_cast<std::uint32_t>(std::min(std::uint64_t{window_} * definition_.batch_size, max_single_sends));
    for (std::uint32_t n = 0; n < slots; ++n) {
        route_slot& s = slots_.emplace_back();
        s.number = n;
        s.top = &probes_.front()->output();
        if (joins_) {
            const buffer_publisher::limits most{definition_.batch_size, 0, definition_.batch_bytes};
            s.joined = std::make_unique<buffer_publisher>(probes_.front()->output(), most, false, box_, clock_);
            s.top = s.joined.get();
        }
        set_up_flush(s.flush, *s.top, definition_.output.path.c_str());
    }
    failure_policy policy;
    policy.route = definition_.name;
    policy.input = definition_.input.path;
    policy.on_error = definition_.on_error;
    policy.max_deliveries = definition_.max_deliveries;
    policy.counts_source_deliveries = definition_.counts_source_deliveries;
    policy.retries_from_memory = !definition_.requires_exactly_once;
    policy.stop_after = definition_.dead_letters.stop_after;
    policy.store = dead_letters_.get();
    policy.receipts = links_.receipts.get();
    policy.replies_early = relays_replies;
    policy.listener = this;
    if (in_.observer) policy.watcher = in_.observer->watcher();
    policy.first_pause = definition_.first_again;
    policy.longest_pause = definition_.longest_again;
    input_->book->set_policy(std::move(policy));
    input_->book->set_most_bytes(definition_.max_in_flight_bytes);
}

boost::asio::awaitable<bool> running_route::make_workers() {
    if (!definition_.has_workers()) co_return true;
    gate_.emplace(probes_.front()->output(), output_->leaf_promises, box_);
    backoff pauses{first_making_pause_ns, in_nanoseconds(definition_.reconnect_interval)};
    for (route_slot& s : slots_) {
        publisher& door = gate_->add_door();
        chain_probes& probes = *probes_.emplace_back(std::make_unique<chain_probes>(*meter_, meter_->add_worker(), points_));
        for (;;) {
            auto worker = std::make_shared<route_worker>(door, box_, in_);
            report_retries_of(worker->links());
            const chain_parts its{definition_, in_.endpoints,    in_.middlewares,   log_,     worker->box(), worker->clock(),
                                  counters_,   &worker->links(), &in_.directory_of, s.number, &probes,       uses_stamps_};
            std::vector<std::unique_ptr<publisher>> stack;
            auto making = wrap_output(its, definition_.output, output_->leaf_promises, worker->base(), stack);
            auto made = co_await std::move(making);
            if (made) {
                stack.push_back(std::make_unique<passing_publisher>(probes.output()));
                worker->start(std::move(stack), shared_from_this());
                worker->top().listen(this);
                worker->on_next_try([this] { note_next_try(); });
                s.top = s.flush.to = &worker->top();
                s.worker = std::move(worker);
                break;
            }
            if (!stack.empty()) {
                worker->start(std::move(stack), shared_from_this());
                auto closing = close_worker(*worker, unused::yes);
                const bool closed = co_await std::move(closing);
                if (!closed) {
                    worker->stop();
                    stuck_.push_back(worker);
                    co_return false;
                }
            }
            auto waiting = pause_after(made.error(), pauses.next());
            const bool goes_on = co_await std::move(waiting);
            if (!goes_on) co_return false;
        }
    }
    co_return true;
}

// How a route comes to rest, closes what it has made, and says what became of everything.

// Waits for the outcome of everything that is in flight. False: something did not come back in time.
boost::asio::awaitable<bool> running_route::come_to_rest() {
    if (shutdown_->empties_source() && !input_ended_ && shutdown_->is_late() && !shutdown_->has_failed())
        fail(definition_.input.path +
             ": was not drained within the shutdown timeout; its remaining messages are lost when this process exits");
    shutdown_->start_timer();
    shutdown_->begin_finishing();
    tables_->stop();
    input_->book->stop_presenting();
    requests_->close();
    if (startup_.pending) clock_.cancel(startup_);
    if (dead_letter_timer_.pending) clock_.cancel(dead_letter_timer_);
    while (!shutdown_->is_too_late() && (receive_.pending || under_way_ != 0 || !ready_.empty() || queued_ != 0 || is_flush_pending())) {
        send_next();
        if (under_way_ != 0 || receive_.pending || is_flush_pending() || links_.settling() != 0) co_await until_mail();
    }
    if (!shutdown_->is_too_late()) {
        std::vector<flushing*> outputs;
        for (route_slot& s : slots_) outputs.push_back(&s.flush);
        auto finishing = finish(std::move(outputs));
        co_await std::move(finishing);
        input_->give_back(links_);
        while (!shutdown_->is_too_late() && links_.settling() != 0) co_await until_mail();
        input_->book->return_waiting();
    }
    while (!shutdown_->is_late() && input_->book->unrecorded() != 0 && !input_->link->has_given_up()) co_await until_mail();
    while (!shutdown_->is_late() && links_.settling() != 0) co_await until_mail();  // a fanin still acknowledges the last dead letters
    if (!shutdown_->is_too_late()) {
        auto finishing = finish({&dead_flush_});
        co_await std::move(finishing);
    }
    input_->book->give_up();
    if (poll_.pending) clock_.cancel(poll_);
    if (!shutdown_->has_failed() && !shutdown_->is_fenced()) positions_->finish();
    while (positions_->is_finishing() && !shutdown_->is_late()) co_await until_mail();
    if (input_ended_ && !requests_->wants_stop()) check_tables_at_end();
    auto telling = tell_of_end();
    co_await std::move(telling);
    stop_links();
    while (!shutdown_->is_too_late() && !is_at_rest()) co_await until_mail();
    update_bytes();
    if (!is_at_rest()) {
        fail(shutdown_->timeout_cause());
        co_return false;
    }
    co_return true;
}

// An output that leaves a mark where everything has arrived hears whether it has; most do not care.
boost::asio::awaitable<void> running_route::tell_of_end() {
    const bool must_commit = !definition_.connect_only && !final_commit_option(definition_.output, in_.endpoints).empty();
    const bool is_complete = input_ended_ && !requests_->wants_stop() && !shutdown_->is_late();
    if (must_commit && !is_complete) fail(definition_.output.path + ": nothing was committed, because the run was stopped; run it again");
    if (must_commit && snapshot().counts.contains("source_gaps"))
        fail(definition_.output.path + ": nothing was committed, because the input had a gap; run it again");
    if (!is_complete || shutdown_->has_failed()) co_return;
    last_word_.id = "input.ended";
    const ledger_totals totals = counters_.totals();
    const std::uint64_t undelivered = totals.dead_lettered + totals.rejected + totals.nacked + totals.returned + totals.in_flight;
    last_word_.request = "{}";
    if (undelivered != 0) last_word_.request = R"({"undelivered":)" + std::to_string(undelivered) + '}';
    last_word_.done = [](call& c, status came) noexcept { static_cast<last_word&>(c).came = came; };
    last_word_.came = output_->link->control(last_word_);
    while (last_word_.came == status::pending && !shutdown_->is_too_late()) co_await until_mail();
    const status came = last_word_.came;
    if (came != status::pending) {
        const auto response = config_fields::read(last_word_.answer);
        const std::string reason{response ? response->text("failed", "") : ""};
        if (!reason.empty()) fail(definition_.output.path + ": " + reason);
    }
    if (must_commit && came != status::ok)
        fail(definition_.output.path + ": the commit was not confirmed, so the destination has all messages or none of them");
    if (came == status::pending || came == status::ok || came == status::unsupported) co_return;
    const auto text = last_word_.texts.best(whole_call);
    log_.write(log_level::warning, definition_.name, definition_.output.path,
               "failed to handle the end of the input: " + std::string{text.empty() ? to_text(came) : text});
}

// Of a route that only connects: what its first message would find out. The startup timeout bounds the wait.
boost::asio::awaitable<bool> running_route::ask_permissions(side which) {
    last_word_.id = "permissions";
    last_word_.request = "{}";
    last_word_.done = [](call& c, status came) noexcept { static_cast<last_word&>(c).came = came; };
    last_word_.came = which == consumer_side ? input_->book->control(last_word_) : output_->link->control(last_word_);
    while (last_word_.came == status::pending && !shutdown_->has_failed() && !requests_->wants_stop()) co_await until_mail();
    if (last_word_.came == status::rejected)
        fail((which == consumer_side ? definition_.input : definition_.output).path + ": " +
             std::string{last_word_.texts.best(whole_call)});
    if (last_word_.came == status::ok) {
        if (const auto response = config_fields::read(last_word_.answer)) status_->add_created(response->texts("created"));
    }
    co_return last_word_.came != status::pending && !shutdown_->has_failed();
}

// Outermost first: what a middleware was lent stays valid until its own end.
boost::asio::awaitable<bool> running_route::close_all() {
    bool closed = true;
    if (input_) {
        while (closed && !input_->middlewares.empty()) {
            closed = co_await close_one(input_->middlewares.back().get(), nullptr, definition_.input.path);
            if (closed) input_->middlewares.pop_back();
        }
        if (closed) closed = co_await close_one(input_->book.get(), nullptr, definition_.input.path);
    }
    if (output_) {
        if (closed) closed = co_await close_workers();
        while (closed && !output_->middlewares.empty()) {
            closed = co_await close_one(nullptr, output_->middlewares.back().get(), definition_.output.path);
            if (closed) output_->middlewares.pop_back();
        }
        if (closed) closed = co_await close_one(nullptr, output_->link.get(), definition_.output.path);
    }
    if (closed && dead_target_) closed = co_await close_one(nullptr, dead_target_.get(), dead_letters_path);
    shutdown_->cancel_timer();
    if (startup_.pending) clock_.cancel(startup_);
    while (shutdown_->is_timer_pending() || startup_.pending) co_await until_mail();
    while (box_.deliver_all()) {}
    co_return closed;
}

boost::asio::awaitable<bool> running_route::close_workers() {
    for (route_slot& s : slots_) {
        if (!s.worker || !s.worker->is_started()) continue;
        const bool closed = co_await close_worker(*s.worker, unused::no);
        if (!closed) co_return false;
    }
    co_return true;
}

boost::asio::awaitable<bool> running_route::close_worker(route_worker& w, unused is_unused) {
    const bool closed = co_await close_one(nullptr, &w.top(), definition_.output.path, is_unused);
    if (!closed) co_return false;
    w.stop();
    while (!w.has_ended()) co_await until_mail();
    co_return true;
}

// A close that fails changes nothing: what it was for is as good as gone, and what was settled stays settled.
boost::asio::awaitable<bool> running_route::close_one(consumer* c, publisher* p, const std::string& path, unused is_unused) {
    auto closing = std::make_unique<awaited>();
    closing->ends_with(c ? c->close(*closing) : p->close(*closing));
    shutdown_->note_awaited(path + ": free");
    while (!closing->ended && !shutdown_->is_too_late()) {
        if (is_unused == unused::no || requests_->wants_stop() || shutdown_->has_failed()) shutdown_->start_timer();
        co_await until_mail();
    }
    if (closing->ended) {
        shutdown_->note_awaited();
        if (in_.observer) in_.observer->on_closed();
        tell_of_close(closing->answer, closing->texts, path);
        co_return true;
    }
    fail(shutdown_->timeout_cause());
    (void)closing.release();  // the plugin may still come back to it
    co_return false;
}

void running_route::tell_of_close(status answer, const explanations& texts, const std::string& path) {
    if (answer == status::ok || answer == status::unsupported) return;
    const auto text = texts.best(whole_call);
    log_.write(log_level::warning, definition_.name, path, "close failed: " + std::string{text.empty() ? to_text(answer) : text});
}

// Something of this route is still inside a plugin: nothing of it may ever be destroyed. What can end of it ends.
void running_route::leave_behind() {
    for (route_slot& s : slots_)
        if (s.worker) s.worker->stop();
    struct left_behind {
        std::shared_ptr<running_route> what;
        left_behind* next;
    };
    static std::atomic<left_behind*> all{nullptr};
    auto* mine = new left_behind{shared_from_this(), all.load()};
    while (!all.compare_exchange_weak(mine->next, mine)) {}
    status_->note_abandoned_call();
}

void running_route::finish() {
    shutdown_->end();
    if (!shutdown_->has_failed()) log_dead_letters();  // a failure has its own line
    const ledger_totals totals = counters_.totals();
    if (input_ && input_->book->count_held() != totals.in_flight)
        fail_permanently("internal error: the number of messages in the ledger differs from its in-flight counter");
    if (!totals.is_exact())
        fail_permanently("the ledger does not add up: received " + std::to_string(totals.received) + ", accounted " +
                         std::to_string(totals.accounted()));
    route_state end = requests_->wants_stop() ? route_state::stopped : route_state::completed;
    if (shutdown_->has_failed()) end = route_state::failed;
    status_->set_state(end, {});
    if (shutdown_->has_failed()) log_.write_uncollapsed(log_level::error, definition_.name, {}, "failed: " + snapshot().cause);
    if (on_ended_) on_ended_();
}

// What a route looks like from outside, and what it hears of its endpoints.

void running_route::fail(std::string cause, bool needs_operator) {
    if (shutdown_->has_failed()) return;
    shutdown_->fail();
    status_->set_failure(std::move(cause), needs_operator);
    if (shutdown_->has_ended()) return;
    if (input_ && receive_.pending) source_->cancel(receive_);
    end_pauses();
    if (poll_.pending) clock_.cancel(poll_);
    if (input_) {
        input_->book->stop_presenting();
        shutdown_->start_timer();
    }
}

// An output that reports an outage by itself may need a send to notice the recovery, so the input stays open while none is in flight.
void running_route::announce_state() {
    using state = state_announcer::state;
    const bool is_down = std::ranges::any_of(essential_outputs_, [this](const std::string& name) { return outages_.is_down(name); });
    if (is_down && (under_way_ != 0 || !output_->link->is_connected())) return announcer_->update(state::disconnected);
    if (!paused_) return announcer_->update(state::accepting);
    announcer_->update(pause_cause_ == "paused" ? state::paused : state::paused_by_failure);
}

void running_route::note_next_try(std::uint64_t making_ns) {
    std::uint64_t next = making_ns;
    const auto take = [&](std::uint64_t at) { next = at != 0 && (next == 0 || at < next) ? at : next; };
    if (input_) take(input_->link->next_try_ns());
    if (output_) take(output_->link->next_try_ns());
    take(links_.next_try_ns());
    for (const route_slot& s : slots_)
        if (s.worker) take(s.worker->next_try_ns());
    status_->set_next_try(next);
}

void running_route::set_trouble(std::string cause) {
    constexpr std::uint64_t shortest_reported_seconds = 5;
    if (!is_in_trouble_) trouble_began_ns_ = clock_.now_steady();
    const std::uint64_t seconds = cause.empty() ? (clock_.now_steady() - trouble_began_ns_) / 1'000'000'000 : 0;
    if (seconds >= shortest_reported_seconds)
        log_.write_recovery(definition_.name, definition_.output.path + '.' + definition_.output.type + " accepts messages again after " +
                                                  std::to_string(seconds) + " s");
    is_in_trouble_ = !cause.empty();
    status_->set_trouble(std::move(cause));
}

route_state running_route::current_state() const { return status_->current_state(); }

route_snapshot running_route::snapshot() const {
    route_snapshot view = status_->snapshot(counters_, bytes_in_flight_, clock_);
    view.lag = requests_->lag();
    if (view.state == route_state::running || view.state == route_state::draining) view.limits = meter_->recent();
    const bool has_backlog = view.lag && (view.lag->messages.value_or(0) != 0 || view.lag->bytes.value_or(0) != 0);
    view.is_idle = !view.limits.empty() && view.totals.in_flight == 0 && !has_backlog && meter_->is_source_silent();
    if (points_) view.points = points_->summaries();
    return view;
}

void running_route::update_state() {
    if (shutdown_->has_failed()) return;
    if (!lost_cause_.empty()) return status_->set_state(route_state::reconnecting, lost_cause_);
    if (!is_connected_) return;
    if (paused_) return status_->set_state(route_state::paused, pause_cause_);
    status_->set_state(drains() ? route_state::draining : route_state::running, {});
}

void running_route::on_link_state(std::string_view endpoint, link_state state, std::string_view cause) {
    if (!shutdown_->has_failed()) outages_.record(endpoint, state, cause);
}

void running_route::on_state(bool connected, std::string_view cause) {
    if (shutdown_->has_failed()) return;
    if (connected) {
        if (!is_connected_ || !input_->link->is_connected() || !output_->link->is_connected() || !links_.are_connected()) return;
        if (in_.observer && !lost_cause_.empty()) in_.observer->on_reconnect();
        lost_cause_.clear();
    } else {
        if (!outages_.has_logged(cause)) log_.write(log_level::warning, definition_.name, {}, cause);
        lost_cause_ = cause.empty() ? std::string{"disconnected"} : std::string{cause};
        note_next_try();
    }
    update_state();
}

void running_route::pause_for(std::string cause) {
    paused_ = true;
    pause_cause_ = std::move(cause);
    log_.write_uncollapsed(log_level::warning, definition_.name, {}, pause_cause_ == "paused" ? pause_cause_ : "paused: " + pause_cause_);
    if (receive_.pending) source_->cancel(receive_);
    if (poll_.pending) clock_.cancel(poll_);
    update_state();
}

void running_route::look_if_quiet() {
    const bool is_quiet = !receive_.pending && under_way_ == 0 && ready_.empty() && queued_ == 0 && links_.batches_read_ahead == 0;
    status_->set_quiet(is_quiet);
}

// An outage or a wrong schema must not drain a source into the dead letters.
void running_route::on_dead_letters_stop(std::string_view why) {
    if (shutdown_->is_stopping()) return;
    if (definition_.drain) return fail(std::string{why});
    if (requests_->note_own_pause() && paused_) return;
    pause_for(std::string{why});
}

// Rate-limited, because reasons often differ by record and the logger only collapses identical lines.
void running_route::on_dead_lettered(std::size_t count, const failure_note& last) {
    unreported_dead_letters_ += count;
    last_dead_letter_ = last;
    if (dead_letter_timer_.pending) return;
    if (clock_.now_steady() >= next_dead_letter_warning_ns_) return log_dead_letters();
    if (shutdown_->is_stopping()) return;  // finish logs them
    dead_letter_timer_.pending = true;
    clock_.wait_until(next_dead_letter_warning_ns_, dead_letter_timer_);
}

void running_route::log_dead_letters() {
    constexpr std::uint64_t interval_ns = 10'000'000'000;
    if (unreported_dead_letters_ == 0) return;
    next_dead_letter_warning_ns_ = later(clock_.now_steady(), interval_ns);
    const failure_note& last = last_dead_letter_;
    const std::uint64_t total = std::exchange(unreported_dead_letters_, 0);
    std::string text = total == 1 ? "1 message was dead-lettered" : std::to_string(total) + " messages were dead-lettered";
    if (const auto& endpoint = definition_.dead_letters.endpoint)
        text += endpoint->type == "null" ? " and discarded" : " (sent to dead_letters.endpoint)";
    else
        text += " (see `mqbridge dlq list`)";
    if (!last.error.empty()) text += (total == 1 ? ": " : "; last reason: ") + last.error;
    log_.write(log_level::warning, definition_.name, last.endpoint, text);
}

// From the leaf outward: each middleware gives on, settles or gives back what it holds of these lanes.
void running_route::on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t) {
    if (!input_) return;
    for (auto& m : input_->middlewares) m->lanes_ending(lanes, deadline_ns);
}

void running_route::on_count(std::string_view name, std::int64_t delta) { status_->add_count(name, delta); }

void running_route::on_warning(std::string_view text) { log_.write(log_level::warning, definition_.name, {}, text); }

}  // namespace mqb::core
