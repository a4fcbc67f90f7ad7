#include "core/waiting/waiting_room.hpp"

#include "core/text/quotations.hpp"

namespace mqb::core {

namespace {

constexpr std::uint64_t always_due = 1;  // whatever the clock does; 0 would also waive the backoffs in the notes

std::string masked_error_of(const failure_note& note, const message& subject) {
    return hide_quotations(mark_quotations(note.error, subject.payload.text()));
}

}  // namespace

waiting_room::waiting_room(route_context& context, consumer& source, ledger& book, const failure_policy& policy, const promises& leaf)
    : passing_consumer(source), context_(context), book_(book),
      source_redelivers_(leaf.has(promises::acknowledges) && !leaf.has(promises::emptied_at_stop)), held_(source) {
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

std::uint64_t waiting_room::first_failed_at(const batch_place& place) {
    const shelf* const owner = owner_of(place.batch);
    return owner != nullptr ? owner->first_failed_at(place) : 0;
}

void waiting_room::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) { memory_.end_lanes(lanes); }

void waiting_room::note_received(const message_list& messages) {
    if (stored_) stored_->note_lanes(messages);
}

bool waiting_room::may_block() const noexcept {
    return memory_.expects_copies() || (route_.order_by && (memory_.may_block() || (stored_ && stored_->may_block())));
}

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
    if (!owns(place.batch) && memory_.adopt_copy(place, subject, key)) return true;
    shelf* const target = route_.order_by ? shelf_blocking(place, subject, key) : nullptr;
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
    log_wait(waiting, subject, target != &memory_);
    if (context_.observer != nullptr) context_.observer->on_retry(1);
    if (target != &memory_) waiting.note.error = show_quotations(waiting.note.error);
    target->put(place, subject, std::move(waiting));
}

void waiting_room::log_wait(const waiting_message& waiting, const message& subject, bool is_stored) {
    using namespace std::chrono_literals;
    const timers& clock = *context_.clock;
    const std::uint64_t delay_ns = waiting.due_at - std::min(waiting.due_at, clock.now_wall());
    if (delay_ns < to_ns(1s) || clock.now_steady() < next_warning_ns_) return;
    next_warning_ns_ = later(clock.now_steady(), to_ns(10s));
    const std::string seconds = std::to_string((delay_ns + to_ns(500ms)) / to_ns(1s));
    const std::string error = masked_error_of(waiting.note, subject);
    context_.warn(route_.output.path, "a message " + std::string{is_stored ? "is stored" : "stays unacknowledged"} +
                                          " and will be retried in " + seconds + " s" + (error.empty() ? "" : ": " + error));
}

std::optional<due_batch> waiting_room::take_due() {
    std::optional<due_batch> due = memory_.take_due();
    return due || !stored_ ? due : stored_->take_due();
}

void waiting_room::report(bool is_idle) {
    using namespace std::chrono_literals;
    const std::optional<memory_shelf::waiting_front> front = memory_.front();
    const bool blocks_input = is_idle && memory_.count() != 0 && !book_.has_room();
    const memory_report now{memory_.count(), memory_.count_behind(), front ? front->due_at : 0, blocks_input};
    if (std::exchange(reported_, now) == now) return;
    memory_waits waits{.count = now.count, .behind = now.behind};
    if (front) {
        waits.due_at = front->due_at == always_due ? context_.clock->now_wall() : front->due_at;
        waits.attempts = front->note->attempts;
        waits.error = masked_error_of(*front->note, front->subject);
    }
    std::string blockage = blocks_input ? describe_blockage() : std::string{};
    if (blocks_input && context_.clock->now_steady() >= next_blocked_warning_ns_) {
        next_blocked_warning_ns_ = later(context_.clock->now_steady(), to_ns(1min));
        context_.warn({}, blockage);
    }
    context_.status.set_waiting(std::move(waits), std::move(blockage));
}

std::string waiting_room::describe_blockage() const {
    const char* const limit = book_.has_room_for_bytes() ? "the input's limit of unacknowledged messages"
                                                         : "max_in_flight_bytes, towards which each counts with its whole batch";
    return std::string{"nothing is read until the next attempt, because the messages that wait in memory have used up "} + limit +
           "; `mqbridge check` says what would let them leave, and `mqbridge skip` gives one up";
}

// Half of the timeout is left for the last attempts and the dead letters.
void waiting_room::give_up_late() {
    if (!last_attempts_ns_) last_attempts_ns_ = later(context_.clock->now_steady(), to_ns(route_.shutdown_timeout) / 2);
    memory_.give_up_after(*last_attempts_ns_, "the route stopped before the next attempt: ");
}

// Messages can still come to wait while the connection is down.
void waiting_room::note_input_link(link_state state) {
    if (stored_) stored_->forget_lanes();
    const bool was_down = std::exchange(is_input_down_, state == link_state::down);
    if (source_redelivers_ && was_down != is_input_down_) memory_.expect_copies();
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
