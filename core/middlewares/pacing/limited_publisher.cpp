#include "core/middlewares/pacing/limited_publisher.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

void limited_publisher::open_send::abandon(status reason) noexcept {
    is_waiting = false;
    if (result == status::ok || reason == status::bad_config) result = reason;
}

limited_publisher::limited_publisher(publisher& inner, std::shared_ptr<rate_limit> limit, settings chosen, timers& clock,
                                     chain_links* links)
    : passing_publisher(inner), limit_(std::move(limit)), settings_(chosen), clock_(clock), membership_(links, *this) {}

status limited_publisher::send(send_call& request) {
    if (!request.messages.empty() && std::ranges::any_of(sends_, &open_send::blocks_later)) return status::ok;
    const bool is_queued = std::ranges::any_of(sends_, &open_send::is_waiting);
    sends_.push_back({&request, clock_.now_steady()});
    if (is_queued) return status::pending;

    open_send& whole = sends_.back();
    if (grant_.due < whole.arrived_at) grant_ = {};  // left by an abandoned send; it would add to the burst
    if (!release(whole) || !may_complete(whole)) return status::pending;
    const status result = whole.result;
    sends_.pop_back();
    return result;
}

void limited_publisher::on_timer() {
    if (call* const closing = std::exchange(closing_, nullptr)) return closing->done(*closing, status::ok);
    advance();
}

void limited_publisher::advance() {
    for (open_send& whole : sends_)
        if (!release(whole)) break;
    // A completion can start or cancel other sends, so each search begins anew.
    for (;;) {
        const auto finished = std::ranges::find_if(sends_, [this](const open_send& whole) { return may_complete(whole); });
        if (finished == sends_.end()) return;
        const open_send whole = *finished;
        sends_.erase(finished);
        whole.request->done(*whole.request, whole.result);
    }
}

// If a stop returned a later send first, the route would also return what the earlier ones have delivered.
bool limited_publisher::may_complete(const open_send& whole) const noexcept {
    const bool is_returned_by_stop = stop_deadline_ && whole.result == status::cancelled;
    return whole.is_finished() && (!is_returned_by_stop || &whole == &sends_.front());
}

bool limited_publisher::release(open_send& whole) {
    while (whole.is_waiting) {
        const std::uint32_t remaining = whole.request->messages.count - whole.started;
        if (remaining == 0) {
            start_part(whole, 0);
            break;
        }
        const std::uint64_t now = clock_.now_steady();
        const bool has_room = has_room_for(whole);
        const std::uint64_t due = has_room ? next_part_due(whole, now) : now;
        if (stop_deadline_ && due >= *stop_deadline_) {
            stop_deadline_ = 0;  // no later send may overtake this one
            unreported_returns_ += remaining;
            report_returns();
            whole.abandon(status::cancelled);
        } else if (!has_room) {
            if (stop_deadline_) wake_at(*stop_deadline_);
            return false;
        } else if (due > now) {
            wake_at(due);
            return false;
        } else {
            const std::uint32_t count = std::min(remaining, grant_.count);
            grant_ = {};
            start_part(whole, count);
        }
    }
    return true;
}

bool limited_publisher::has_room_for(const open_send& whole) const {
    if (parts_in_flight_ < settings_.max_parts) return true;
    const auto has_messages = [](const open_send& other) { return !other.request->messages.empty(); };
    return whole.parts == 0 && std::cmp_less(parts_in_flight_, std::ranges::count_if(sends_, has_messages));
}

std::uint64_t limited_publisher::next_part_due(const open_send& whole, std::uint64_t now) {
    const std::uint32_t remaining = whole.request->messages.count - whole.started;
    if (is_unlimited_) grant_ = {now, remaining};
    if (grant_.count == 0) grant_ = limit_->reserve({remaining, whole.arrived_at}, now);
    return std::max(grant_.due, now);
}

void limited_publisher::start_part(open_send& whole, std::uint32_t count) {
    send_part& part = parts_.take([this](send_part& created) {
        created.owner = this;
        created.done = [](call& completed, status result) noexcept {
            auto& finished = static_cast<send_part&>(completed);
            finished.owner->finish_part(finished, result);
            finished.owner->advance();
        };
    });
    const send_call& request = *whole.request;
    part.whole = &whole;
    part.offset = whole.started;
    part.messages = request.messages.part(part.offset, count);
    part.outcomes = request.outcomes.part(part.offset, count);
    part.texts.clear();
    part.answer = nullptr;
    if (request.answer)
        part.answer = [](send_call& answered, std::uint32_t index, const message& response) {
            const auto& source = static_cast<send_part&>(answered);
            send_call& target = *source.whole->request;
            target.answer(target, source.offset + index, response);
        };
    whole.started += count;
    whole.is_waiting = whole.started < request.messages.count;
    ++whole.parts;
    ++parts_in_flight_;
    const status result = inner_.send(part);
    if (result != status::pending) finish_part(part, result);
}

void limited_publisher::finish_part(send_part& part, status result) {
    open_send& whole = *std::exchange(part.whole, nullptr);
    explanations& texts = whole.request->texts;
    bool has_failed = false;
    for (std::uint32_t i = 0; i < part.outcomes.count; ++i) {
        const send_result sent = part.outcomes[i].sent();
        if (sent == send_result::done) continue;
        has_failed = has_failed || sent != send_result::refused;
        if (const std::string_view text = part.texts.best(i); !text.empty()) texts.set(part.offset + i, text);
    }
    if (result != status::ok) {
        if (const std::string_view text = part.texts.of(whole_call); !text.empty()) texts.set(whole_call, text);
        has_failed = has_failed || whole.is_waiting;
        whole.abandon(result);
    }
    if (has_failed) block_behind(whole);
    --whole.parts;
    --parts_in_flight_;
    parts_.give_back(part);
    if (has_failed && stop_deadline_) has_failed_in_stop_ = true;
    report_returns();
}

// The host takes this count for an orderly stop, so it is left out if the output hangs or fails.
void limited_publisher::report_returns() {
    if (unreported_returns_ == 0 || parts_in_flight_ != 0 || has_failed_in_stop_ || !events_) return;
    events_->on_count("returned_by_limiter", std::exchange(unreported_returns_, 0));
}

void limited_publisher::block_behind(open_send& failed) {
    if (!settings_.keeps_retry_order || failed.request->messages.empty()) return;
    failed.blocks_later = true;
    for (auto whole = std::ranges::find(sends_, failed.request, &open_send::request); whole != sends_.end(); ++whole)
        if (!whole->request->messages.empty()) whole->abandon(status::ok);
}

// A cancelled timer is delivered at once, and advance then sets it again.
void limited_publisher::wake_at(std::uint64_t time) {
    if (timer_.is_pending()) {
        if (time < timer_.due_ns()) timer_.cancel();
        return;
    }
    timer_.start_at(time);
}

void limited_publisher::end_paces() {
    const std::uint64_t now = clock_.now_steady();
    if (!settings_.stop_grace_ns)
        is_unlimited_ = true;
    else if (!stop_deadline_)
        stop_deadline_ = later(now, *settings_.stop_grace_ns);
    if (!sends_.empty()) wake_at(now);
}

void limited_publisher::cancel(call& request) {
    const auto whole = std::ranges::find_if(sends_, [&](const open_send& candidate) { return candidate.request == &request; });
    if (whole == sends_.end()) return inner_.cancel(request);
    if (whole->is_waiting) {
        whole->abandon(status::cancelled);
        block_behind(*whole);
        wake_at(clock_.now_steady());
    }
    parts_.each([&](send_part& part) {
        if (part.whole == &*whole) inner_.cancel(part);
    });
}

status limited_publisher::close(call& request) {
    if (!timer_.is_pending()) return status::ok;
    closing_ = &request;
    timer_.cancel();
    return status::pending;
}

}  // namespace mqb::core
