#include "consumer.hpp"

namespace mqb::timer {

namespace {

// Alarms use the steady clock, so a step of the wall clock or a suspend is noticed only when one rings.
constexpr std::chrono::milliseconds max_wait{60'000};
constexpr std::uint64_t warning_interval_ns = 60'000'000'000;

// A version 7 UUID whose time is that of the tick, and whose other bits come from the name of the input.
sdk::message_id tick_id(sdk::message_id id, instant time) {
    const auto milliseconds = static_cast<std::uint64_t>(time.time_since_epoch().count());
    for (std::size_t i = 0; i < 6; ++i) id[i] = static_cast<std::uint8_t>(milliseconds >> (40 - 8 * i));
    id[6] = static_cast<std::uint8_t>(0x70 | (id[6] & 0x0f));
    id[8] = static_cast<std::uint8_t>(0x80 | (id[8] & 0x3f));
    return id;
}

}  // namespace

consumer::consumer(const sdk::context& context, const config& options)
    : sdk::consumer(context), options_(options), schedule_(options.make_schedule()),
      name_hash_(sdk::id_from_text(sdk::join(context.route(), '/', context.path(), "/timer"))),
      checkpoint_(saved_time::open(context, options)) {}

sdk::promises consumer::promise(const config& options) {
    sdk::promises promises;
    promises.acknowledges(sdk::settles::message).stable_identity();
    if (options.count) promises.finite();
    if (options.group) promises.keeps_position();
    return promises;
}

instant consumer::wall_time() const { return instant{std::chrono::milliseconds{host().wall() / 1'000'000}}; }

sdk::status consumer::connect(sdk::connect_call& call) {
    if (previous_) return sdk::status::done;
    const instant origin = schedule_.origin(wall_time());
    if (checkpoint_) return checkpoint_->load(host(), call, origin, previous_);
    previous_ = origin;
    return sdk::status::done;
}

sdk::status consumer::receive(sdk::receive_call& call) {
    if (!call.drains() || options_.count)
        drain_end_.reset();
    else if (!drain_end_)
        drain_end_ = wall_time();
    const sdk::status result = deliver_or_wait(call);
    if (result == sdk::status::pending) pending_ = call.later();
    return result;
}

sdk::status consumer::deliver_or_wait(const sdk::receive_call& call) {
    const instant now = wall_time();
    if (now < *previous_) handle_clock_set_back(now);
    if (created_ == 0 && checkpoint_ && options_.missed == missed_ticks::all) warn_of_backlog(now);
    queue_due_ticks(drain_end_.value_or(now), call.max_messages());
    if (!queued_.empty()) return deliver(call);

    const instant next = schedule_.next(*previous_);
    const bool is_drained = drain_end_ && next > *drain_end_;
    if (is_drained || created_ == options_.count) return sdk::status::end;
    if (next > now) return wait(call, next - now);
    warn(sdk::join(
        "the tick of ", instant_text(next),
        " waits until the previous message is settled, and is skipped if a later one is due by then; set missed: all to send every tick"));
    return wait(call, max_wait);
}

void consumer::handle_clock_set_back(instant now) {
    if (options_.interval_ms && !checkpoint_) {
        previous_ = now;
        return;
    }
    warn(sdk::join("the clock is behind the last tick; the next tick is at ", instant_text(schedule_.next(*previous_))));
}

void consumer::warn_of_backlog(instant now) {
    const instant saved = previous_.value();
    if (schedule_.next(schedule_.next(saved)) > now) return;
    warn(sdk::join("catching up on every tick of the current schedule since ", instant_text(saved),
                   "; to start a changed schedule from now, change group too"));
}

void consumer::queue_due_ticks(instant until, std::size_t limit) {
    while (queued_.size() < limit && created_ != options_.count) {
        due_tick tick{schedule_.next(*previous_)};
        if (tick.time > until) return;
        if (options_.missed == missed_ticks::latest) {
            if (!unsettled_.empty()) return;
            tick = schedule_.latest(*previous_, until);
        }
        if (tick.skipped != 0) {
            host().count("skipped_ticks", tick.skipped);
            warn(sdk::join("skipped ", tick.skipped, " tick(s) before ", instant_text(tick.time), "; set missed: all to send every tick"));
        }
        unsettled_.emplace(created_, unsettled_tick{tick, *previous_});
        queued_.insert(created_);
        ++created_;
        previous_ = tick.time;
    }
}

sdk::status consumer::deliver(const sdk::receive_call& call) {
    auto batch = batches_.open();
    for (const tick_number number : queued_) {
        if (!batch->takes(call, body_.size())) break;
        add_message(*batch, unsettled_.at(number).due);
        if (!call.fits(batch->size() - 1, batch->payload_bytes(), 0)) {
            batch->pop();
            break;
        }
        batch->extra.push_back(number);
    }
    for (const tick_number number : batch->extra) queued_.erase(number);
    return batch.give(call);
}

void consumer::add_message(sdk::batch& batch, const due_tick& tick) {
    const sdk::message_id id = tick_id(name_hash_, tick.time);
    const std::string time = instant_text(tick.time);
    const auto describe = [&](sdk::added_message message) {
        message.id(id.data()).text("timer_scheduled_at", time).number("timer_skipped", tick.skipped);
    };
    if (!options_.body.has_tokens()) return describe(batch.add(std::string_view{options_.body}));

    // The template reads a draft of the message.
    const sdk::added_message draft = batch.add("{}");
    describe(draft);
    const sdk::template_field body{options_.body.number};
    const bool is_rendered = host().render(body, draft.raw(), body_);
    const std::string problem = is_rendered ? "" : sdk::join("body: ", host().why_not_rendered(body, draft.raw()));
    batch.pop();
    describe(is_rendered ? batch.add(body_) : batch.add_broken("{}", problem));
}

sdk::status consumer::wait(const sdk::receive_call& call, std::chrono::milliseconds duration) {
    const std::chrono::nanoseconds delay = std::min(duration, max_wait);
    const std::uint64_t deadline = host().now() + static_cast<std::uint64_t>(delay.count());
    const auto ring = [](void* self, bool /*on_time*/) { static_cast<consumer*>(self)->on_alarm(); };
    const std::lock_guard lock{alarm_mutex_};
    if (cancelled_id_ == call.id()) return sdk::status::cancelled;
    waiting_id_ = call.id();
    if (!alarm_.start(host(), deadline, ring, this)) throw sdk::disconnected("the host refused to set an alarm");
    return sdk::status::pending;
}

void consumer::on_alarm() {
    sdk::operation<sdk::receive_call> operation = std::move(pending_);
    try {
        const sdk::status result = deliver_or_wait(*operation);
        if (result != sdk::status::pending) return operation.complete(result);
    } catch (const std::exception& error) { return operation.complete(sdk::status::disconnected, error.what()); }
    pending_ = std::move(operation);
}

void consumer::wake() {
    const std::lock_guard lock{alarm_mutex_};
    if (pending_) alarm_.cancel(host());
}

void consumer::cancel(std::uint64_t operation) {
    const std::lock_guard lock{alarm_mutex_};
    if (waiting_id_ != operation) return;
    cancelled_id_ = operation;
    alarm_.cancel(host());
}

sdk::status consumer::settle(sdk::settle_call& call) {
    const std::vector<tick_number>& numbers = pool::of(call)->extra;
    for (const sdk::settle_entry entry : call) unsettled_.erase(numbers[entry.index()]);
    if (options_.missed == missed_ticks::latest) wake();
    if (checkpoint_) return checkpoint_->save(call, unsettled_.empty() ? *previous_ : unsettled_.begin()->second.previous);
    call.all_ok();
    return sdk::status::done;
}

void consumer::free_batch(void* batch) {
    for (const tick_number number : pool::of(batch)->extra)
        if (unsettled_.contains(number)) queued_.insert(number);
    pool::recycle(batch);
    if (!queued_.empty()) wake();
}

sdk::status consumer::control(sdk::control_call& call) {
    if (!checkpoint_ || call.name() != sdk::checkpoint_control::name) return sdk::status::unsupported;
    return checkpoint_->control(call);
}

void consumer::warn(const std::string& text) {
    if (host().now() < next_warning_ns_) return;
    next_warning_ns_ = host().now() + warning_interval_ns;
    host().warning(text);
}

}  // namespace mqb::timer
