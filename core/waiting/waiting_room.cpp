#include "core/waiting/waiting_room.hpp"

#include "core/text/quotations.hpp"

#include <format>

namespace mqb::core {

namespace {

constexpr std::uint64_t always_due = 1;  // whatever the clock does; 0 would also waive the backoffs in the notes

}  // namespace

waiting_room::waiting_room(route_context& context, consumer& source, ledger& book, const failure_policy& policy)
    : passing_consumer(source), context_(context), book_(book), held_(source) {
    if (!context.reads_waiting_store) return;
    auto store = context.environment.waiting->open_waiting(route_.name, route_.dead_letters.max_bytes, context.box, context.log);
    if (store) stored_ = std::make_unique<stored_shelf>(context, std::move(store), held_, policy);
}

shelf* waiting_room::owner_of(void* batch) {
    if (memory_.owns(batch)) return &memory_;
    return stored_ && stored_->owns(batch) ? stored_.get() : nullptr;
}

status waiting_room::settle(settle_call& request) {
    shelf* const owner = owner_of(request.batch);
    if (owner == nullptr) return inner_.settle(request);
    owner->settle(request);
    return status::ok;
}

void waiting_room::free_batch(void* batch) {
    shelf* const owner = owner_of(batch);
    if (owner == nullptr) return held_.free_batch(batch);
    owner->free_batch(batch);
}

void waiting_room::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) { memory_.end_lanes(lanes); }

void waiting_room::note_received(const message_list& messages) {
    if (stored_) stored_->note_lanes(messages);
}

bool waiting_room::may_block() const noexcept { return route_.order_by && (memory_.may_block() || (stored_ && stored_->may_block())); }

shelf* waiting_room::shelf_blocking(const batch_place& place, const message& subject, std::uint64_t key) {
    if (shelf* const owner = owner_of(place.batch)) return owner->blocks(place, subject, key) ? owner : nullptr;
    if (memory_.blocks(place, subject, key)) return &memory_;
    return stored_ && stored_->blocks(place, subject, key) ? stored_.get() : nullptr;
}

std::string waiting_room::extract_notes(const batch_place& place, const message& subject, std::uint32_t tries) {
    const bool counts_earlier = route_.counts_source_deliveries || owns(place.batch);
    return context_.notes->extract(subject.id, (counts_earlier ? std::max(subject.delivery_count, 1U) : 1) + tries);
}

bool waiting_room::put_behind_key(const batch_place& place, const message& subject, std::uint64_t key, std::uint32_t tries) {
    shelf* const target = shelf_blocking(place, subject, key);
    if (target == nullptr) return false;
    waiting_message waiting{.key = key, .due_at = always_due, .resume = extract_notes(place, subject, tries)};
    waiting.note.endpoint = route_.output.path;
    waiting.note.first_at = waiting.note.last_at = context_.clock->now_wall();
    target->put(place, subject, std::move(waiting));
    return true;
}

void waiting_room::postpone(const batch_place& place, const message& subject, std::uint32_t tries, failure_note why, std::uint64_t due_at) {
    waiting_message waiting{.due_at = due_at, .note = std::move(why), .resume = extract_notes(place, subject, tries)};
    if (route_.order_by) waiting.key = route_.order_by(subject);
    shelf* target = owner_of(place.batch);
    if (target == nullptr && waiting.key) target = shelf_blocking(place, subject, *waiting.key);
    if (target == nullptr && stored_ && context_.waits_in == waiting_place::store) target = stored_.get();
    if (target == nullptr) target = &memory_;
    last_error_ = hide_quotations(mark_quotations(waiting.note.error, subject.payload.text()));
    log_wait(waiting, target != &memory_);
    if (context_.observer != nullptr) context_.observer->on_retry(1);
    waiting.note.error = show_quotations(waiting.note.error);
    target->put(place, subject, std::move(waiting));
}

void waiting_room::log_wait(const waiting_message& waiting, bool is_stored) {
    using namespace std::chrono_literals;
    const timers& clock = *context_.clock;
    const std::uint64_t delay_ns = waiting.due_at - std::min(waiting.due_at, clock.now_wall());
    if (delay_ns < to_ns(1s) || clock.now_steady() < next_warning_ns_) return;
    next_warning_ns_ = later(clock.now_steady(), to_ns(10s));
    const std::string seconds = std::to_string((delay_ns + to_ns(500ms)) / to_ns(1s));
    context_.warn(route_.output.path, "a message " + std::string{is_stored ? "is stored" : "stays unacknowledged"} +
                                          " and will be retried in " + seconds + " s" + (last_error_.empty() ? "" : ": " + last_error_));
}

std::optional<due_batch> waiting_room::take_due() {
    std::optional<due_batch> due = memory_.take_due();
    return due || !stored_ ? due : stored_->take_due();
}

void waiting_room::report(bool is_idle) {
    using namespace std::chrono;
    const memory_report now{memory_.count(), memory_.next_due_at(), is_idle && memory_.count() != 0 && !book_.has_room()};
    if (std::exchange(reported_, now) == now) return;
    if (now.count == 0) return context_.status.set_waiting({});
    std::string text = now.count == 1 ? "1 message waits in memory" : std::to_string(now.count) + " messages wait in memory";
    const sys_seconds next_attempt{ceil<seconds>(duration<std::uint64_t, std::nano>{now.due_at})};
    if (now.due_at > always_due) text += std::format("; next attempt at {:%FT%TZ}", next_attempt);
    if (now.blocks_input)
        text +=
            "; no other message is read until then, because max_in_flight_bytes or the input's limit of unacknowledged messages is "
            "reached (`mqbridge check` says what would let them leave)";
    if (!last_error_.empty()) text += "; last error: " + last_error_;
    if (now.blocks_input && context_.clock->now_steady() >= next_blocked_warning_ns_) {
        next_blocked_warning_ns_ = later(context_.clock->now_steady(), to_ns(1min));
        context_.warn({}, text);
    }
    context_.status.set_waiting(std::move(text));
}

void waiting_room::note_input_reconnect() {
    if (stored_) stored_->forget_lanes();
}

bool waiting_room::is_empty() const noexcept {
    return held_.is_empty() && (!stored_ || (stored_->book().is_empty() && stored_->client().is_exhausted()));
}

void waiting_room::wind_down() {
    memory_.give_back();
    if (!stored_) return;
    stored_->book().stop_presenting();
    stored_->book().return_waiting();
    stored_->client().wind_down();
}

bool waiting_room::is_writing() const noexcept { return stored_ && (stored_->book().unrecorded() != 0 || stored_->client().is_writing()); }

void waiting_room::give_up() {
    if (!stored_) return;
    stored_->book().cancel_burials();
    stored_->book().give_up();
    stored_->client().give_up();
}

bool waiting_room::is_at_rest() const noexcept {
    return held_.is_empty() && memory_.is_at_rest() && (!stored_ || (stored_->book().is_at_rest() && stored_->client().is_at_rest()));
}

}  // namespace mqb::core
