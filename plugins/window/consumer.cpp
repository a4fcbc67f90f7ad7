#include "consumer.hpp"

#include "stateful/duration.hpp"

#include <mqb/base/quotations.hpp>
#include <mqb/sdk/message_id.hpp>

#include <utility>

namespace mqb::windowing {

using sdk::status;
using stateful::ns_per_ms;

consumer::consumer(const sdk::context& context, config settings)
    : input_middleware(context, "window"), config_(std::move(settings)), layout_(config_.parse_layout()), route_(context.route()),
      route_drains_(context.drains()), chain_(route_, context.path(), layout_, config_.partitions != 1u), reader_(host(), config_, layout_),
      table_(layout_, config_.max_bytes, config_.max_ids), watermark_(layout_, config_.partitions), absent_fields_(host(), layout_) {
    if (!config_.store) return;
    journal_.emplace(context.store_child(config_.store.path), [this] { on_store_progress(); });
}

consumer::~consumer() {
    release_batch();
    if (!table_.first_open() && table_.unsent.empty()) return;
    if (journal_)
        host().info("window: unfinished windows stay in the store; a renamed route continues them only if it sets the same `table`");
    else
        host().warning("window: unfinished windows are lost, because `in_memory` is set");
}

// Results always have stable ids, but their values are free of duplicates only if the events have them, so that flag is inherited.
void consumer::promise(const config& settings, sdk::promises& inner) {
    inner.dispositions &= MQB_BIT(MQB_ACK) | MQB_BIT(MQB_NACK) | MQB_BIT(MQB_REJECT);
    if (settings.in_memory) inner.clear(MQB_ACKNOWLEDGES);
}

std::int64_t consumer::now() const { return static_cast<std::int64_t>(host().now() / ns_per_ms); }

std::int64_t consumer::wall() const { return static_cast<std::int64_t>(host().wall() / ns_per_ms); }

void consumer::wake_at_ms(std::int64_t time) {
    constexpr std::int64_t max_sleep = 86'400'000;  // a distant time would overflow as nanoseconds
    wake_at(static_cast<std::uint64_t>(std::min(time, now() + max_sleep)) * ns_per_ms);
}

status consumer::connect(sdk::connect_call& call) {
    const status result = load(call);
    if (result == status::pending) connect_ = call.later();
    return result;
}

status consumer::load(const sdk::connect_call& call) {
    try {
        return save();
    } catch (const std::exception& error) { return call.fail(status::bad_config, sdk::join("window: ", std::string_view(error.what()))); }
}

void consumer::cancel(std::uint64_t operation) {
    if (!connect_ || connect_.id() != operation) return input_middleware::cancel(operation);
    is_connect_cancelled_ = true;
    if (journal_) journal_->cancel();
}

void consumer::on_store_progress() {
    if (connect_) {
        const status result = is_connect_cancelled_ ? status::cancelled : load(*connect_);
        if (result != status::pending) std::exchange(connect_, {}).complete(result);
        return;
    }
    if (!is_receiving()) save_in_background();
    wake();
}

status consumer::advance(const sdk::receive_call& call) {
    if (is_cancelled()) silent_since_.reset();  // a paused route does not see whether its source is silent
    for (int turn = 0; turn < max_reads_per_turn; ++turn) {
        if (is_reading()) watch_clock();
        const status saved = save();
        if (is_cancelled() && journal_) journal_->cancel();
        if (is_cancelled() || !table_.unsent.empty() || !rejection_.empty()) cancel_read();
        if (is_reading()) return status::pending;
        if (saved != status::done) return saved;
        settle_messages(held_batch_, held_settlements_);
        release_batch();
        if (!rejection_.empty()) return call.fail(status::rejected, "window: " + rejection_);

        const std::optional<status> read_status = take_read_status(call);
        if (is_cancelled()) return status::cancelled;
        if (read_status == status::end) {
            close_at_end(call);
            continue;
        }
        if (read_status == status::done) {  // a polled source has nothing now
            close_complete_windows();
            close_idle_windows();
        }
        if (read_status) return *read_status;
        if (!table_.unsent.empty()) return deliver(call);
        if (has_input_ended_) {
            if (results_in_flight_ != 0) return status::pending;
            has_input_ended_ = !call.drains();  // a drain asks again
            return status::end;
        }
        read_started_at_ = now();
        clock_due_at_ = INT64_MAX;
        if (!silent_since_) silent_since_ = read_started_at_;
        start_read(call);
    }
    wake_at(0);
    return status::pending;
}

// Returns done once the stored windows are loaded and every change is stored.
status consumer::save() {
    if (!journal_) {
        table_.take_records(false);
        return status::done;
    }
    for (;;) {
        if (const status result = journal_->run(); result != status::done) return result;
        if (const auto log = journal_->take_log()) table_.restore(*log);
        if (!table_.has_changes()) return status::done;
        journal_->commit(table_.take_records(journal_->needs_snapshot()));
    }
}

// A stopping route settles its last results without receiving again.
void consumer::save_in_background() {
    try {
        if (!has_failed()) save();
    } catch (const std::exception& error) { fail(error.what()); }
}

void consumer::release_batch() {
    held_settlements_.clear();
    if (held_batch_ != nullptr) free_inner(std::exchange(held_batch_, nullptr));
}

void consumer::on_batch(void* batch, const mqb_list& messages) {
    held_batch_ = batch;
    silent_since_.reset();
    const auto wall_ms = wall();
    const std::int64_t steady_ms = now();
    watermark_.forget_silent_lanes(steady_ms);
    for (const sdk::message_view message : sdk::message_list(messages))
        held_settlements_.push_back(count_event(message, wall_ms, steady_ms));
    close_complete_windows();
}

stateful::settlement consumer::count_event(sdk::message_view message, std::int64_t wall_ms, std::int64_t steady_ms) try {
    if (message.is_null()) return {message.index(), MQB_ACK, "filtered"};
    // A time of arrival is never late, even if a drain has closed the current window or the clock was set back.
    const event& incoming = reader_.read(message.raw(), config_.time ? wall_ms : std::max(wall_ms, table_.closed_until()));
    if (table_.has_counted(incoming)) return {message.index(), MQB_ACK, "duplicate"};
    const std::uint64_t lane = config_.time ? message.lane() : 0;
    // A sender whose clock is fast must not close the windows of the others.
    if (watermark_.observe(lane, std::min(incoming.time.ms, wall_ms), steady_ms)) close_complete_windows();
    if (incoming.window.first < table_.closed_until()) {
        host().count("window.late", 1);
        const std::string_view cause =
            table_.closed_until() == closed_while_idle_ ? "while the source was silent (see idle_timeout)" : "(see allowed_lateness)";
        const std::string reason = sdk::join("the event of ", format_time(incoming.time.ms), " is late: the windows before ",
                                             format_time(table_.closed_until()), " have closed ", cause);
        return refuse(message.index(), config_.on_late, reason, has_warned_of_late_);
    }
    table_.add(incoming);
    absent_fields_.observe(incoming);
    return {message.index(), MQB_ACK, {}};
} catch (const sdk::failure& error) {
    return refuse(message.index(), config_.on_error, base::mark_quotations(error.what(), message.text()), has_warned_of_error_);
}

stateful::settlement consumer::refuse(std::uint32_t index, policy action, std::string_view reason, bool& has_warned) {
    if (action == policy::fail) return {index, MQB_REJECT, sdk::join("window: ", reason)};
    if (!std::exchange(has_warned, true)) host().warning("window: ", reason, "; it is discarded, and further cases are only counted");
    return {index, MQB_ACK, "discarded"};
}

// A backlog prolongs only the wait for a known partition. Otherwise it would delay all results of a source that has just one.
bool consumer::is_partition_wait_over() {
    const auto deadline = watermark_.waits_until();
    if (!deadline) return false;
    if (table_.is_half_full()) return true;
    return *deadline <= now() && partition_gate_.is_open(watermark_.misses_lane() ? *deadline : 0, now());
}

void consumer::close_complete_windows() {
    if (is_partition_wait_over()) watermark_.end_wait();
    table_.close_until(watermark_.complete_until());
}

// While the source is silent, event time is assumed to pass with the clock.
std::optional<std::int64_t> consumer::idle_deadline() const {
    const auto start = table_.first_open();
    if (!start || !silent_since_ || layout_.idle_timeout == 0 || route_drains_) return {};
    const std::int64_t closing_time = *start + layout_.size + layout_.lateness;
    const std::int64_t by_wall_clock = now() + closing_time - wall();
    if (!config_.time) return by_wall_clock;
    const std::int64_t reached = watermark_.latest() != no_time ? watermark_.latest() : std::min(*start, idle_origin_);
    const auto delay = chain_.input_delay();
    if (!delay) return {};
    return delay.value() + std::max(by_wall_clock, *silent_since_ + std::max(layout_.idle_timeout, closing_time - reached));
}

// Only existing windows close, so delayed events are late for no others. A time of arrival is never late.
void consumer::close_idle_windows() {
    for (auto deadline = idle_deadline(); deadline && *deadline <= now(); deadline = idle_deadline()) {
        if (config_.time && !idle_gate_.is_open(*deadline, now())) return;
        const std::int64_t start = table_.first_open().value();
        idle_origin_ = std::min(idle_origin_, start);
        closed_while_idle_ = start + layout_.size;
        table_.close_until(closed_while_idle_);
    }
}

// Runs while a read waits. The read first gets time to return the events that arrived while none was running.
void consumer::watch_clock() {
    constexpr std::int64_t max_oversleep = 250;
    if (now() - max_oversleep > clock_due_at_) {  // a suspended process has not seen whether its source was silent
        read_started_at_ = now();
        if (silent_since_) silent_since_ = read_started_at_;
    }
    const std::int64_t earliest = read_started_at_ + std::min<std::int64_t>(layout_.idle_timeout, 500);
    if (now() >= earliest) {
        close_complete_windows();
        close_idle_windows();
    }
    const std::int64_t idle_check = idle_gate_.next_check(idle_deadline().value_or(INT64_MAX));
    const std::int64_t partition_check = partition_gate_.next_check(watermark_.waits_until().value_or(INT64_MAX));
    const std::int64_t deadline = std::min(idle_check, partition_check);
    clock_due_at_ = std::max(deadline, earliest);
    if (deadline != INT64_MAX) wake_at_ms(clock_due_at_);
}

// The host also drains an in-process source when its route stops. More events follow after the restart, so stored windows stay open.
void consumer::close_at_end(const sdk::receive_call& call) {
    has_input_ended_ = true;
    const bool is_stop = call.drains() && !route_drains_;
    if (is_stop && journal_) return;
    watermark_.end_wait();
    close_complete_windows();
    if (config_.on_drain == drain_policy::keep) return;
    while (const auto start = table_.first_open()) {
        // Closing such a window would make the events of the next run late.
        if (journal_ && *start > wall())
            return host().info("window: the windows from ", format_time(*start), " on have not begun yet, so they stay open");
        if (journal_ && config_.on_drain == drain_policy::automatic && *start + layout_.size + layout_.lateness > wall())
            return host().info("window: the window from ", format_time(*start),
                               " has not ended yet, so a later run sends its results; to send them at a drain, set on_drain: close");
        table_.close_until(*start + layout_.size);
    }
}

status consumer::deliver(const sdk::receive_call& call) {
    if (now() < retry_at_) {
        wake_at_ms(retry_at_);
        return status::pending;
    }
    auto batch = results_.open();
    for (; !table_.unsent.empty(); table_.unsent.pop_front()) {
        const window_table::entry* closed = table_.unsent.front();
        const std::string payload = table_.result_of(*closed);
        if (!batch->takes(call, payload.size())) break;
        const std::int64_t start = closed->first.first;
        std::string identity = sdk::join(payload, start, "/", layout_.size, "/window/", route_);
        if (closed->second.digest != 0) identity += sdk::join("/", closed->second.digest);
        const sdk::message_id id = sdk::id_from_text(identity);
        batch->add(payload)
            .id(id.data())
            .text("content_type", "application/json")
            .time("window.start", sdk::time_point::from_ms(start))
            .time("window.end", sdk::time_point::from_ms(start + layout_.size));
        batch->extra.push_back(closed);
    }
    results_in_flight_ += batch->size();
    return batch.give(call);
}

status consumer::settle(sdk::settle_call& call) {
    auto& results = result_pool::of(call)->extra;
    std::int64_t acknowledged = 0;
    for (const sdk::settle_entry entry : call) {
        entry.ok();
        const window_table::entry* result = std::exchange(results.at(entry.index()), nullptr);
        if (result == nullptr) continue;
        --results_in_flight_;
        if (entry.disposition() == MQB_ACK) ++acknowledged;
        settle_result(*result, entry);
    }
    host().count("window.results", acknowledged);
    save_in_background();
    if (is_receiving()) wake_at(0);
    return status::done;
}

void consumer::settle_result(const window_table::entry& result, const sdk::settle_entry& entry) {
    if (entry.disposition() == MQB_NACK) {
        if (retry_at_ <= now()) retry_delay_ = std::clamp<std::int64_t>(2 * retry_delay_, 100, 5000);
        retry_at_ = std::max(retry_at_, now() + std::max(retry_delay_, static_cast<std::int64_t>(entry.delay_ns() / ns_per_ms)));
        table_.unsent.push_back(&result);
        return;
    }
    if (entry.disposition() == MQB_REJECT) {
        const std::string reason = sdk::join("a result for ", format_time(result.first.first), " was rejected: ", entry.reason());
        if (config_.on_rejected == policy::fail) {
            rejection_ = reason + (journal_ ? "; it stays in the store" : "") +
                         ". Correct the cause, add a dlq step above the step or output that rejects it, or set on_rejected: drop";
            return;
        }
        host().count("window.results_discarded", 1);
        refuse(entry.index(), policy::drop, reason, has_warned_of_rejection_);
    }
    retry_delay_ = 0;
    table_.remove(result);
}

void consumer::free_batch(void* batch) {
    for (const window_table::entry* result : result_pool::of(batch)->extra) {
        if (result == nullptr) continue;
        --results_in_flight_;
        table_.unsent.push_back(result);
    }
    result_pool::recycle(batch);
    if (is_receiving()) wake_at(0);
}

// Without lanes, the route has ended.
void consumer::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) {
    for (const std::uint64_t lane : lanes) watermark_.forget_lane(lane, now());
    if (!lanes.empty()) return;
    absent_fields_.finish();
    if (!is_receiving()) release_batch();
}

}  // namespace mqb::windowing
