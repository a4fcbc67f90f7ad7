// route_flow: how running_route receives, sends, settles and flushes batches.
#include "core/route/running_route.hpp"

#include "core/limits/limit_meter.hpp"
#include "core/route/output_distance.hpp"
#include "core/route/route_shutdown.hpp"
#include "core/route/table_exchange.hpp"

#include <mqb/base/growing_window.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

// How a route gets its batches.

namespace {
constexpr std::chrono::nanoseconds first_pause = std::chrono::milliseconds{50};
constexpr std::chrono::nanoseconds longest_pause = std::chrono::seconds{5};
// A share holds several batches, so that reading, sending and settling overlap.
constexpr std::uint64_t batches_per_share = 3;

std::uint64_t current_share(const route_definition& route, const route_environment& in) noexcept {
    return in.observer ? in.observer->byte_share(route.byte_share) : route.byte_share;
}
}  // namespace

bool running_route::drains() const noexcept { return definition_.drain || shutdown_->empties_source(); }

bool running_route::has_nothing_unsettled() const noexcept {
    return ready_.empty() && queued_ == 0 && under_way_ == 0 && input_->book->is_empty();
}

bool running_route::may_read() const noexcept {
    if (shutdown_->is_stopping()) {
        const bool makes_progress = !has_read_last_ || (receive_.batch && !is_in_trouble_);
        return !receive_.pending && makes_progress && !shutdown_->drops_unsent() && links_.would_lose();
    }
    if (receive_.pending || poll_.pending || (paused_ && links_.batches_read_ahead == 0)) return false;
    // One batch is read ahead of what can be sent at once.
    const std::size_t at_once = window_ * slots_.size();
    const std::size_t max_flights = definition_.order_by && slots_.size() > 1 && !joins_ ? 2 * at_once : at_once;
    const bool wants_more =
        keyed_ ? keyed_->wants_more(definition_.batch_size, at_once) : ready_.size() + queued_ + under_way_ <= max_flights;
    if (!wants_more) return false;
    const bool has_due = input_->book->has_due() || links_.hold_messages();
    if (input_ended_) return has_due;
    if (waits_for_empty_) return has_due || (has_nothing_unsettled() && !tables_->holds_input());
    // What fills the budget may wait in a middleware, such as the rest of a packed message. If not, the ledger holds the receive.
    const bool is_idle = !input_->middlewares.empty() && ready_.size() + queued_ + under_way_ == 0;
    return has_due || is_idle || input_->book->has_room_for_bytes();
}

route_wait running_route::current_wait() const noexcept {
    if (paused_) return route_wait::resumption;
    if (is_in_trouble_ && sending_ == 0 && (under_way_ != 0 || input_->book->has_waiting())) return route_wait::output;
    if (receive_.pending || poll_.pending) return sending_ != 0 ? route_wait::both : route_wait::input;
    const auto is_settling = [](const flight& one) { return one.at == flight::stage::settling; };
    if (links_.settling() > sending_ || (sending_ == 0 && flights_.any(is_settling))) return route_wait::settlement;
    const bool acks_fill_budget = !input_->book->has_room_for_bytes() && input_->book->calls_in_flight() > under_way_;
    return under_way_ == 0 || acks_fill_budget ? route_wait::input : route_wait::output;
}

bool running_route::read() {
    const std::uint64_t share = current_share(definition_, in_);
    input_->book->set_most_bytes(share != 0 ? share : definition_.max_in_flight_bytes);
    if (!may_read()) return false;
    if (receive_.batch) meter_->on_next_batch();
    has_read_last_ = shutdown_->is_stopping();
    links_.reads = paused_ ? chain_links::reading::paused : chain_links::reading::ahead;
    receive_.batch = nullptr;
    receive_.max_messages = definition_.batch_size;
    receive_.max_bytes = input_->book->room_for(definition_.batch_bytes);
    if (!input_->middlewares.empty() && !input_->book->has_room_for_bytes())
        receive_.max_bytes = std::min(definition_.batch_bytes, definition_.max_in_flight_bytes);
    if (share != 0) receive_.max_bytes = std::min(receive_.max_bytes, share / batches_per_share + 1);
    receive_.drain = drains();
    receive_.texts.clear();
    asked_when_empty_ = has_nothing_unsettled();
    received_when_asked_ = counters_.received.get();
    receive_.pending = true;
    const status answer = source_->receive(receive_);
    if (answer == status::pending) return false;
    receive_.pending = false;
    received(answer);
    return true;
}

void running_route::received(status answer) {
    if (answer == status::ok && receive_.batch) {
        quiet_errors_ = 0;
        waits_for_empty_ = false;
        if (in_.observer) in_.observer->on_received(receive_.messages);
        take_off();
        update_bytes();
        return;
    }
    switch (answer) {
        case status::ok: poll_after(definition_.empty_batch_delay); return;
        case status::cancelled:
            if (shutdown_->is_stopping() || paused_ || shutdown_->empties_source()) return;
            [[fallthrough]];
        case status::retry:
        case status::pending:
        case status::disconnected: break;
        case status::end:
            // What a middleware has taken out in between may come back, too.
            if (!drains() || (asked_when_empty_ && received_when_asked_ == counters_.received.get()))
                input_ended_ = input_ended_ || tables_->accepts_end(received_when_asked_);
            if (!input_ended_) waits_for_empty_ = true;
            return;
        case status::bad_config:
        case status::rejected:
        case status::unsupported: {
            const auto text = receive_.texts.best(whole_call);
            fail(definition_.input.path + ": " + (text.empty() ? "cannot be read: " + std::string{to_text(answer)} : std::string{text}));
            return;
        }
    }
    const auto text = receive_.texts.best(whole_call);
    if (quiet_errors_ == 0) log_.write(log_level::warning, definition_.name, definition_.input.path, text.empty() ? to_text(answer) : text);
    const auto doubled = first_pause * (std::uint64_t{1} << std::min<std::uint32_t>(quiet_errors_++, 7));
    poll_after(std::min<std::chrono::nanoseconds>(doubled, longest_pause));
}

void running_route::take_off() {
    if (keyed_) {
        if (receive_.messages.empty()) return source_->free_batch(receive_.batch);
        keyed_->add({receive_.batch, receive_.messages, next_sequence_++, in_.observer ? clock_.now_steady() : 0});
        queued_ += receive_.messages.count;
        return;
    }
    if (definition_.order_by && slots_.size() > 1) return divide();
    if (sends_singly_ && receive_.messages.count > 1) return divide_singly();
    flight& f = take_flight();
    f.batch = receive_.batch;
    f.messages = receive_.messages;
    f.unsettled = receive_.messages.count;
    ready_.push_back(&f);
}

// Each message goes to the slot of its key, so that those of one key stay in order.
void running_route::divide() {
    auto share = std::make_shared<shared_batch>();
    share->batch = receive_.batch;
    const std::uint64_t sequence = next_sequence_++;
    std::vector<flight*> parts(slots_.size(), nullptr);
    for (std::uint32_t i = 0; i < receive_.messages.count; ++i) {
        const std::size_t n = definition_.order_by(receive_.messages[i]) % slots_.size();
        if (!parts[n]) {
            parts[n] = &take_flight();
            parts[n]->sequence = sequence;
            parts[n]->batch = receive_.batch;
            parts[n]->share = share;
            parts[n]->messages = receive_.messages;
            parts[n]->unsettled = 0;
            ++share->flights;
            slots_[n].queue.push_back(parts[n]);
            ++queued_;
        }
        flight& f = *parts[n];
        f.index.push_back(i);
        f.again.push_back(receive_.messages.copy(i));
        ++f.unsettled;
    }
}

// A send completes as a whole, so a request that the service ignores would hold back the replies to the rest of its batch.
void running_route::divide_singly() {
    const auto share = std::make_shared<shared_batch>(shared_batch{receive_.batch, receive_.messages.count});
    for (std::uint32_t index = 0; index < receive_.messages.count; ++index) {
        flight& request = take_flight();
        request.batch = receive_.batch;
        request.share = share;
        request.messages = receive_.messages;
        request.unsettled = 1;
        request.index.push_back(index);
        request.again.push_back(receive_.messages.copy(index));
        ready_.push_back(&request);
    }
}

void running_route::update_bytes() noexcept { bytes_in_flight_.add(input_->book->bytes() - bytes_in_flight_.get()); }

void running_route::poll_after(std::chrono::nanoseconds pause) {
    poll_.pending = true;
    clock_.wait_until(later(clock_.now_steady(), static_cast<std::uint64_t>(pause.count())), poll_);
}

flight& running_route::take_flight() {
    flight& f = flights_.take([this](flight& made) {
        made.route = this;
        made.send.self = made.settle.self = made.timer.self = &made;
        made.send.done = [](call& c, status answer) noexcept {
            flight& its = *static_cast<flight::send_part&>(c).self;
            its.route->sent(its, answer);
        };
        if (wants_replies_)
            made.send.answer = [](send_call& c, std::uint32_t i, const message& response) {
                static_cast<flight::send_part&>(c).self->responses.emplace_back(i, owned_message{response});
            };
        made.settle.done = [](call& c, status answer) noexcept {
            flight& its = *static_cast<flight::settle_part&>(c).self;
            its.route->settled(its, answer);
        };
        made.timer.deliver = [](mail& m) noexcept {
            flight& its = *static_cast<flight::pause&>(m).self;
            its.timer.pending = false;
            if (its.route->keeps_order_) return;  // the loop starts it, in its turn
            if (its.timer.was_cancelled || its.route->shutdown_->is_hurrying())
                its.route->let_go(its);
            else
                its.route->start_send(its);
        };
    });
    f.at = flight::stage::ready;
    f.sequence = next_sequence_++;
    if (in_.observer) f.received_ns = clock_.now_steady();
    f.slot = nullptr;
    f.tries = 0;
    f.first_failed_at = 0;
    f.index.clear();
    f.again.clear();
    f.tried.clear();
    return f;
}

// How a route sends its batches, and what the outcomes mean.

namespace {
constexpr std::uint64_t quiet_ns = 5'000'000'000;  // between two log lines about messages that come again
constexpr std::uint32_t independent = 2;           // MQB_INDEPENDENT

text_view reason_of(std::uint64_t what) noexcept {
    constexpr std::string_view reasons[] = {"", "filtered", "duplicate", "discarded", "dead_lettered"};
    const std::string_view reason = what < std::size(reasons) ? reasons[what] : "";
    return {reason.data(), reason.size()};
}
}  // namespace

// A send completes as a whole, so a few ready keys are spread over the free sends, where a slow one holds up no other. Many go together.
flight* running_route::next_by_key(const route_slot& slot) {
    const std::size_t ready = keyed_->ready(slot.number);
    if (ready == 0) return nullptr;
    const std::size_t free_sends = window_ - slot.busy;
    const std::size_t limit = ready > window_ ? ready : (ready + free_sends - 1) / free_sends;
    flight& part = take_flight();
    const keyed_queue::batch& source = keyed_->take(slot.number, limit, part.index);
    part.batch = source.handle;
    part.messages = source.messages;
    part.sequence = source.sequence;
    part.received_ns = source.received_ns;
    for (const std::uint32_t index : part.index) part.again.push_back(part.messages.copy(index));
    part.unsettled = static_cast<std::uint32_t>(part.index.size());
    queued_ -= part.unsettled;
    return &part;
}

flight* running_route::next_for(route_slot& s) {
    if (keyed_) return next_by_key(s);
    flight* f = nullptr;
    if (!s.queue.empty()) {
        f = s.queue.front();
        s.queue.pop_front();
        --queued_;
    } else if (!ready_.empty()) {
        f = ready_.front();
        ready_.pop_front();
    }
    return f;
}

bool running_route::send_next() {
    bool moved = false;
    if (shutdown_->is_hurrying()) let_go_of_again();
    if (shutdown_->drops_unsent() || gap_ == order_gap::open) let_go_of_all();
    while (may_send() && !again_.empty()) {
        flight& f = *again_.front();
        again_.pop_front();
        moved = true;
        start_send(f);
    }
    const auto has_room = [this] { return under_way_ + links_.settling() < window_ * slots_.size(); };
    for (route_slot& s : slots_)
        for (std::uint32_t begun = 0; s.busy < (joins_ && s.failed ? 1 : window_) && has_room() && may_send(); ++begun) {
            if (keyed_ && begun == window_) break;  // an output that completes at once must not keep the route from its mail
            flight* f = next_for(s);
            if (!f) break;
            moved = true;
            begin_send(*f, s);
        }
    if (under_way_ && may_flush_ && !shutdown_->has_failed() && !shutdown_->is_late() && is_flushing())
        for (route_slot& s : slots_)
            if (s.busy && s.flush.is_new) flush(s.flush);
    return moved;
}

// Where the order of what is sent again is kept: after something has come back everything else that was started comes back too, as far
// as it is of the same lanes, and only then all of it is started again, in order.
bool running_route::may_send() {
    if (gathers_) gathers_ = sending_ != 0 || std::ranges::any_of(again_, [](const flight* f) { return f->timer.pending; });
    if (!gathers_) has_set_aside_ = false;
    return !gathers_ && gap_ != order_gap::open && !shutdown_->has_failed();
}

void running_route::let_go_of_again() {
    for (std::size_t i = 0; i < again_.size();) {
        flight& f = *again_[i];
        if (f.timer.pending) {
            ++i;
            continue;
        }
        again_.erase(again_.begin() + static_cast<std::ptrdiff_t>(i));
        let_go(f);
    }
}

void running_route::let_go_of_all() {
    let_go_of_again();
    if (keyed_ && queued_ != 0) {
        queued_ = 0;
        for (void* batch : keyed_->drop_waiting()) source_->free_batch(batch);
    }
    const auto let_go_unsent = [this](flight& f) {
        ++under_way_;
        let_go(f);
    };
    for (flight* f : std::exchange(ready_, {})) let_go_unsent(*f);
    for (route_slot& s : slots_)
        for (flight* f : std::exchange(s.queue, {})) {
            --queued_;
            let_go_unsent(*f);
        }
}

void running_route::begin_send(flight& f, route_slot& s) {
    f.slot = &s;
    ++s.busy;
    ++under_way_;
    if (gate_) gate_->begin(s.number, f.sequence);
    start_send(f);
}

void running_route::start_send(flight& f) {
    f.at = flight::stage::sending;
    f.responses.clear();
    ++sending_;
    hold(f.slot->flush);
    f.send.messages = f.index.empty() ? f.messages : message_list{std::span<const message>{f.again}};
    f.outcomes.assign(f.send.messages.count, outcome{});
    f.send.outcomes = list<outcome>{f.outcomes};
    f.send.texts.clear();
    if (in_.observer) f.sent_ns = clock_.now_steady();
    const status answer = f.slot->top->send(f.send);
    if (answer != status::pending) sent(f, answer);
}

void running_route::resize_window(const flight& completed) {
    const bool has_delivered = std::ranges::any_of(completed.outcomes, &outcome::delivered);
    const std::chrono::nanoseconds now{clock_.now_steady()};
    growth_->note_confirmed(has_delivered ? 1 : 0, links_.distance->longest(), now);
    window_ = growth_->size();
}

void running_route::sent(flight& f, status answer) {
    --sending_;
    meter_->on_send_completed();
    if (growth_) resize_window(f);
    if (shutdown_->is_hurrying()) extend_stop_after(f);
    f.slot->flush.holds = true;
    const std::uint32_t n = f.send.messages.count;
    const std::uint64_t now = in_.observer ? clock_.now_steady() : 0;
    if (in_.observer) in_.observer->on_sent(now - f.sent_ns);
    const bool whole = f.index.empty();
    if (whole && f.responses.empty() && std::ranges::all_of(f.outcomes, [](const outcome& o) { return o.delivered(); })) {
        if (is_in_trouble_) set_trouble({});
        f.settle.entries = acks_.range(0, n);
        f.unsettled = 0;
        if (in_.observer) in_.observer->on_settled(n, now - f.received_ns);
        settle(f);
        return;
    }
    f.entries.clear();
    flight::remainder left;
    std::string_view why_left;
    for (std::uint32_t k = 0; k < n; ++k) {
        const std::size_t before = left.index.size();
        decide(f, k, left);
        if (why_left.empty() && left.index.size() != before) why_left = f.send.texts.best(k);
    }
    const std::size_t failed = left.index.size();
    const bool has_progress = failed == 0 || left.index.front() != f.batch_index(0);
    add_responses(f);
    const std::string& path = definition_.output.path;
    const bool is_undone =
        f.entries.size() != n || std::ranges::any_of(f.entries, [](const settle_entry& e) { return e.what == disposition::nack; });
    if (answer == status::bad_config || (is_undone && (answer == status::rejected || answer == status::unsupported))) {
        const auto text = f.send.texts.best(whole_call);
        fail(path + ": " + (text.empty() ? "cannot be written: " + std::string{to_text(answer)} : std::string{text}));
    }
    if (is_in_trouble_ && !is_undone) set_trouble({});
    const bool is_first_failure = failed && f.first_failed_at == 0;
    if (is_first_failure) {
        f.first_failed_at = clock_.now_wall();
        ++f.slot->failed;
    }
    // A send that only waited behind a failed one must not hide that one's reason. Either of them may complete first.
    const auto is_unsent = [](const outcome& o) { return o.sent() == send_result::unsent; };
    const bool may_precede_failure = keeps_order_ && is_first_failure;
    const bool adds_no_reason = why_left.empty() ? gathers_ || may_precede_failure : gathers_ && is_in_trouble_;
    const bool returns_at_stop = shutdown_->is_hurrying() && answer == status::cancelled && why_left.empty();
    if (failed && !returns_at_stop && !(adds_no_reason && std::ranges::all_of(f.outcomes, is_unsent)))
        tell_comes_again(why_left, failed, "sent again", std::ranges::max(left.tried));
    if (keeps_order_ && failed) gathers_ = true;
    if (shutdown_->is_hurrying() && failed && gap_ == order_gap::none) gap_ = order_gap::open;
    if (has_progress) f.tries = 0;
    f.again.clear();
    f.index = std::move(left.index);
    f.tried = std::move(left.tried);
    for (std::uint32_t i : f.index) f.again.push_back(f.messages.copy(i));
    f.send.delay_ns = left.not_before_ns;
    f.unsettled -= static_cast<std::uint32_t>(f.entries.size());
    f.settle.entries = list<const settle_entry>{f.entries};
    if (in_.observer) {
        const auto nacked = static_cast<std::size_t>(std::ranges::count(f.entries, disposition::nack, &settle_entry::what));
        in_.observer->on_settled(f.entries.size() - nacked, now - f.received_ns);
    }
    if (f.entries.empty())
        after_settle(f);
    else
        settle(f);
}

// What becomes of message `k` of the present send: an entry for the input, or one of those that are left to be sent again from here.
void running_route::decide(flight& f, std::uint32_t k, flight::remainder& left) {
    const outcome& o = f.outcomes[k];
    settle_entry e;
    e.index = f.batch_index(k);
    const auto text = f.send.texts.best(k);
    const auto give_up_on = [&](death why) {
        if (!can_reject_) {
            fail_permanently(definition_.output.path + ": refused a message" + (text.empty() ? std::string{} : ": " + std::string{text}));
            left.add(e.index, 0);
            return;
        }
        failure_note note = note_of(f, k);
        note.why = why;
        input_->book->note(f.messages[e.index], std::move(note));
        e.what = disposition::reject;
        e.reason = {text.data(), text.size()};
        f.entries.push_back(e);
    };
    switch (o.sent()) {
        case send_result::done:
            e.reason = reason_of(o.number);
            f.entries.push_back(e);
            return;
        case send_result::refused: return give_up_on(death::refused);
        case send_result::give_back:
            if (!can_nack_) break;
            e.what = disposition::nack;
            e.delay_ns = o.number;
            e.reason = {given_back.data(), given_back.size()};
            f.entries.push_back(e);
            return;
        case send_result::unsent:
        case send_result::again:
        case send_result::uncertain: break;
    }
    const bool was_tried = o.sent() != send_result::unsent;
    const bool is_independent = o.sent() == send_result::again && (o.flags & independent) != 0 && f.tries_of(k) == 0;
    const bool is_set_aside = in_place_ && can_nack_ && is_independent && !definition_.asks_for_order(publisher_side);
    if (is_set_aside && keeps_order_) {
        gathers_ = true;  // the sends behind it come back unsent
        has_set_aside_ = true;
    }
    if ((in_place_ && !is_set_aside) || !can_nack_) {
        const std::uint32_t tries = f.tries_of(k) + (was_tried ? 1 : 0);
        const std::uint64_t earlier = definition_.counts_source_deliveries ? std::max(f.messages[e.index].delivery_count, 1u) - 1 : 0;
        if (was_tried && definition_.max_deliveries && earlier + tries >= definition_.max_deliveries)
            return give_up_on(death::max_deliveries);
        left.add(e.index, tries);
        if (o.sent() == send_result::again) left.not_before_ns = std::max(left.not_before_ns, o.number);
        return;
    }
    if (was_tried || !text.empty()) tell_comes_again(text, 1, "retried", was_tried ? f.messages[e.index].delivery_count : 0);
    input_->book->note(f.messages[e.index], note_of(f, k));
    e.what = disposition::nack;
    e.delay_ns = o.sent() == send_result::again ? o.number : 0;
    e.reason = {text.data(), text.size()};
    f.entries.push_back(e);
}

failure_note running_route::note_of(const flight& f, std::uint32_t k) const {
    const outcome& o = f.outcomes[k];
    failure_note note;
    note.endpoint = definition_.output.path;
    note.error = f.send.texts.best(k);
    note.attempts = o.sent() == send_result::unsent ? 0 : f.tries_of(k) + 1;
    note.first_at = note.last_at = clock_.now_wall();
    if (f.tries_of(k) > 0 && f.first_failed_at != 0) note.first_at = f.first_failed_at;
    note.may_have_arrived = o.sent() == send_result::uncertain || (o.flags & was_uncertain) != 0;
    return note;
}

// Not for each message: an output that is down for an hour would fill the log.
void running_route::tell_comes_again(std::string_view text, std::size_t how_many, std::string_view what, std::uint32_t attempts) {
    if (shutdown_->drops_unsent()) return;
    if (in_.observer) in_.observer->on_retry(how_many);
    const std::uint64_t now = clock_.now_steady();
    set_trouble(definition_.output.path + ": " + (text.empty() ? "sends are failing and being retried" : std::string{text}));
    if (told_at_ns_ != 0 && now - told_at_ns_ < quiet_ns) return;
    told_at_ns_ = now;
    const bool is_endless = definition_.max_deliveries == 0 && text.find("Retries exhausted") != std::string_view::npos;
    const char* advice = is_endless ? "; to give up instead, set on_exhausted: fail on retry, or max_deliveries on the route" : "";
    const bool may_set_limit = definition_.max_deliveries == 0 && !definition_.requires_exactly_once;
    if (!is_endless && may_set_limit && attempts > 1)
        advice = "; to dead-letter a message that keeps failing, set max_deliveries on the route";
    if (!is_endless && may_set_limit && attempts > 0 && definition_.sends_requests && input_->leaf.unit == settle_unit::batch &&
        input_->leaf.has(promises::acknowledges))
        advice =
            "; the input cannot acknowledge past this request, so it stalls once its window is full; to prevent that, set max_deliveries "
            "on the route";
    log_.write(log_level::warning, definition_.name, definition_.output.path,
               (how_many == 1 ? "a message" : std::to_string(how_many) + " messages") + " will be " + std::string{what} +
                   (text.empty() ? std::string{} : ": " + std::string{text}) + advice);
}

// How a route tells its input what became of a batch.

namespace {

std::chrono::nanoseconds pause_of(std::uint32_t tries) {
    const auto doubled = first_pause * (std::uint64_t{1} << std::min<std::uint32_t>(tries, 7));
    return std::min<std::chrono::nanoseconds>(doubled, longest_pause);
}
}  // namespace

void running_route::add_responses(flight& f) {
    for (const auto& [k, response] : f.responses) {
        const std::uint32_t wanted = f.batch_index(k);
        auto e = std::ranges::find(f.entries, wanted, &settle_entry::index);
        if (e == f.entries.end() || (e->what != disposition::ack && e->what != disposition::reply)) continue;
        e->what = disposition::reply;
        e->reply = &response.get();
        e->reason = {};
    }
}

void running_route::settle(flight& f) {
    f.at = flight::stage::settling;
    f.settle.batch = f.batch;
    f.settled.assign(f.settle.entries.count, outcome{});
    f.settle.outcomes = list<outcome>{f.settled};
    const status answer = source_->settle(f.settle);
    if (answer != status::pending) settled(f, answer);
}

void running_route::settled(flight& f, status answer) {
    f.responses.clear();
    // The ledger accepts everything at once; only a middleware above it can say otherwise, and then the message comes again.
    const auto is_accepted = [](const outcome& o) { return o.settled() == settle_result::ok; };
    if (answer != status::ok || (!input_->middlewares.empty() && !std::ranges::all_of(f.settled, is_accepted)))
        log_.write(log_level::warning, definition_.name, definition_.input.path, "a settlement was not accepted");
    after_settle(f);
}

void running_route::after_settle(flight& f) {
    if (keyed_)
        for (const settle_entry& entry : f.entries) keyed_->finish(f.sequence, entry.index);
    if (f.unsettled == 0 || shutdown_->is_late() || shutdown_->is_hurrying()) return let_go(f);
    send_again(f);
}

void running_route::send_again(flight& f) {
    f.at = flight::stage::pausing;
    f.timer.pending = true;
    // What only came back because of something before it has no pause of its own: it waits for that anyway.
    const bool follows = keeps_order_ && flights_.any([&](const flight& x) {
        return &x != &f && x.sequence < f.sequence && (x.at == flight::stage::sending || x.at == flight::stage::pausing);
    });
    const bool was_tried = std::ranges::any_of(f.outcomes, [](const outcome& o) { return o.sent() != send_result::unsent; });
    std::uint64_t pause = f.send.delay_ns;
    const bool is_unblocked = has_set_aside_ && std::ranges::all_of(f.tried, [](std::uint32_t tries) { return tries == 0; });
    if (!is_unblocked && (was_tried || !follows)) pause = std::max(pause, static_cast<std::uint64_t>(pause_of(f.tries++).count()));
    clock_.wait_until(later(clock_.now_steady(), pause), f.timer);
    if (keeps_order_) again_.insert(std::ranges::find_if(again_, [&](const flight* x) { return x->sequence > f.sequence; }), &f);
}

// Ends a flight. What it has not settled comes again from the source.
void running_route::let_go(flight& f) {
    f.at = flight::stage::done;
    if (f.slot) {
        --f.slot->busy;
        if (f.first_failed_at != 0) --f.slot->failed;
        if (gate_) gate_->end(f.slot->number);
    }
    if (f.unsettled != 0 && gap_ == order_gap::none) gap_ = order_gap::open;
    if (keyed_) {
        for (const std::uint32_t index : f.index) keyed_->finish(f.sequence, index);
        if (keyed_->release(f.sequence)) source_->free_batch(f.batch);
    } else if (!f.share || --f.share->flights == 0) {
        source_->free_batch(f.batch);
    }
    f.share.reset();
    f.slot = nullptr;
    f.batch = nullptr;
    f.messages = {};
    f.responses.clear();
    --under_way_;
    flights_.give_back(f);
    update_bytes();
}

// Empty sends, and what it means when one fails. What an output holds back behind DONE is acknowledged already: if it
// cannot be finished, it may be lost, and the route says so.

namespace {
constexpr std::uint64_t first_flush_pause_ns = 50'000'000, longest_flush_pause_ns = 1'000'000'000;
}

void running_route::set_up_flush(flushing& f, publisher& to, const char* path) {
    f.self = this;
    f.to = &to;
    f.path = path;
    f.done = [](call& c, status answer) noexcept {
        auto& ended = static_cast<flushing&>(c);
        ended.self->flushed(ended, answer);
    };
}

// Whoever holds messages back ends that now: nothing more comes for the time being.
bool running_route::is_flushing() const noexcept {
    if (!input_->book->has_room_for_bytes() && current_share(definition_, in_) != 0) return true;
    return input_ended_ || waits_for_empty_ || shutdown_->is_stopping() || paused_ ||
           (input_->book->leaf_is_at_end() && links_.batches_read_ahead == 0);
}

bool running_route::is_flush_pending() const noexcept {
    return dead_flush_.pending || std::ranges::any_of(slots_, [](const route_slot& s) { return s.flush.pending; });
}

void running_route::flush(flushing& f) {
    if (f.pending) return;
    f.holds = f.is_new = false;
    f.messages = {};
    f.outcomes = {};
    f.texts.clear();
    f.pending = true;
    const status answer = f.to->send(f);
    if (answer != status::pending) flushed(f, answer);
}

void running_route::flushed(flushing& f, status answer) {
    f.pending = false;
    f.answer = answer;
    if (answer == status::ok || answer == status::unsupported || answer == status::end) return;
    f.holds = true;
    if (answer != status::bad_config) return;
    const auto text = f.texts.best(whole_call);
    fail(std::string{f.path} + ": " + (text.empty() ? "cannot flush its buffered messages" : std::string{text}));
}

// The last empty sends: again and again until the first deadline, unless the answer is that it can never be.
boost::asio::awaitable<void> running_route::finish(std::vector<flushing*> all) {
    const auto is_unfinished = [this](const flushing* f) {
        return f->holds && f->answer != status::bad_config && f->answer != status::rejected && can_answer(*f);
    };
    for (flushing* f : all) f->answer = status::pending;
    backoff pauses{first_flush_pause_ns, longest_flush_pause_ns};
    while (!shutdown_->is_late() && std::ranges::any_of(all, is_unfinished)) {
        for (flushing* f : all)
            if (is_unfinished(f)) flush(*f);
        while (!shutdown_->is_too_late() && is_flush_pending()) co_await until_mail();
        if (shutdown_->is_late() || std::ranges::none_of(all, is_unfinished)) break;
        poll_after(std::chrono::nanoseconds{pauses.next()});
        while (poll_.pending && !shutdown_->is_late()) co_await until_mail();
        if (poll_.pending) clock_.cancel(poll_);
    }
    for (const flushing* f : all) {
        if (!f->holds || f->pending) continue;
        const auto text = f->answer == status::pending ? "the shutdown timeout expired" : f->texts.best(whole_call);
        const std::string why = "could not flush its buffered messages: " + std::string{text.empty() ? to_text(f->answer) : text};
        if (f->answer != status::pending && can_answer(*f))
            fail(std::string{f->path} + ": " + why);
        else
            log_.write(log_level::warning, definition_.name, f->path, why);
    }
}

// Whose connection was lost could not be asked; most have nothing to answer. An outage at the end is no failure by itself.
bool running_route::can_answer(const flushing& f) const {
    if (f.answer != status::cancelled) return true;
    return links_.are_connected() && (&f == &dead_flush_ || output_->link->is_connected());
}

}  // namespace mqb::core
