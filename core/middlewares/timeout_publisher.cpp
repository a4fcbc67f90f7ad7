#include "core/middlewares/timeout_publisher.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace mqb::core {

timeout_publisher::timeout_publisher(publisher& inner, std::uint64_t limit_ns, bool takes_several, mailbox& box, timers& clock,
                                     stage_log log)
    : passing_publisher(inner), limit_ns_(limit_ns), takes_several_(takes_several), box_(box), clock_(clock), log_(std::move(log)) {}

timeout_publisher::one_send& timeout_publisher::take(send_call& c) {
    one_send& s = sends_.take([this](one_send& made) {
        made.self = this;
        made.done = [](call& self, status answer) noexcept {
            auto& back = static_cast<one_send&>(self);
            back.self->ended(back, answer);
        };
    });
    s.take(c, c.messages.empty() ? UINT64_MAX : later(clock_.now_steady(), limit_ns_));
    return s;
}

// The caller gives one at a time where the inner side wants that: then only what is late is there.
bool timeout_publisher::may_start() const noexcept { return below_ < (takes_several_ ? most_open_ : 1); }

status timeout_publisher::send(send_call& c) {
    most_open_ = std::max<std::size_t>(most_open_, held_.size() + below_ - late_ + 1);
    one_send& s = take(c);
    const bool starts = held_.empty() && may_start();
    if (!starts) {
        held_.push_back(&s);
    } else if (const status answer = start(s); answer != status::pending) {
        s.bring_up();
        recycle(s);
        return answer;
    }
    if (s.due != UINT64_MAX) in_time_.push_back(&s);
    watch();
    return status::pending;
}

status timeout_publisher::start(one_send& s) {
    s.is_below = true;
    ++below_;
    const status answer = inner_.send(s);
    if (answer == status::pending) return answer;
    s.is_below = false;
    --below_;
    return answer;
}

void timeout_publisher::ended(one_send& s, status answer) {
    s.is_below = false;
    --below_;
    if (!s.upper) return came_late(s);
    std::erase(in_time_, &s);
    if (!held_.empty()) turn_.post();
    finish(s, answer);
}

void timeout_publisher::finish(one_send& s, status answer) {
    send_call& upper = *s.upper;
    s.bring_up();
    recycle(s);
    upper.done(upper, answer);
}

void timeout_publisher::recycle(one_send& s) {
    s.forget();
    sends_.give_back(s);
}

void timeout_publisher::came_late(one_send& s) {
    --late_;
    std::uint32_t done = 0;
    for (std::uint32_t i = 0; i < s.outcomes.count; ++i) done += s.outcomes[i].sent() == send_result::done ? 1 : 0;
    if (answered_late_++ == 0)
        log_.warn("a send completed after its timeout, and " + std::to_string(done) + " of its " + std::to_string(s.outcomes.count) +
                  " messages were delivered; further cases are only counted");
    if (sink_) sink_->on_count("answered_late", 1);
    recycle(s);
    if (!held_.empty()) turn_.post();
    end_close();
}

// One timer for all: the first of them ends first.
void timeout_publisher::watch() {
    if (watch_.is_pending() || in_time_.empty()) return;
    watch_.start_at(in_time_.front()->due);
}

void timeout_publisher::on_timer() {
    give_up_on_what_is_due();
    watch();
    end_close();
}

void timeout_publisher::give_up_on_what_is_due() {
    while (!in_time_.empty() && in_time_.front()->due <= clock_.now_steady()) {
        one_send& s = *in_time_.front();
        in_time_.pop_front();
        give_up(s);
    }
}

void timeout_publisher::give_up(one_send& s) {
    send_call& upper = *s.upper;
    const std::string limit = "within " + std::to_string(limit_ns_ / 1'000'000) + " ms";
    for (std::uint32_t i = 0; i < upper.outcomes.count; ++i) {
        upper.outcomes[i].set(send_result::again);
        if (s.is_below) upper.outcomes[i].flags |= was_uncertain;
    }
    if (s.is_below) {
        upper.texts.set(whole_call, "timeout: the send did not complete " + limit + "; the message may have been delivered");
        s.keep();
        s.upper = nullptr;
        ++late_;
        inner_.cancel(s);
    } else {
        upper.texts.set(whole_call, "timeout: not sent " + limit + " because an earlier send timed out and has not completed");
        std::erase(held_, &s);
        recycle(s);
    }
    upper.done(upper, status::ok);
}

void timeout_publisher::take_turn() {
    start_held();
    end_close();
}

void timeout_publisher::start_held() {
    const auto end = [this](one_send& s, status answer) {
        std::erase(in_time_, &s);
        finish(s, answer);
    };
    for (std::size_t i = 0; i < held_.size();) {
        one_send& s = *held_[i];
        if (!s.is_cancelled) {
            ++i;
            continue;
        }
        held_.erase(held_.begin() + static_cast<std::ptrdiff_t>(i));
        end(s, status::cancelled);
    }
    while (!held_.empty() && may_start()) {
        one_send& s = *held_.front();
        held_.pop_front();
        const status answer = start(s);
        if (answer != status::pending) end(s, answer);
    }
}

void timeout_publisher::cancel(call& c) {
    if (&c == closing_) {
        sends_.each([this](one_send& s) {
            if (s.is_below) inner_.cancel(s);
        });
        return;
    }
    one_send* const found = sends_.find([&](const one_send& s) { return s.upper == &c; });
    if (!found) return inner_.cancel(c);  // a control
    found->is_cancelled = true;
    if (found->is_below)
        inner_.cancel(*found);
    else
        turn_.post();
}

status timeout_publisher::close(call& c) {
    if (answered_late_ > 1) log_.warn(std::to_string(answered_late_) + " sends completed after their timeout");
    if (below_ == 0 && !watch_.is_pending() && !turn_.is_posted()) return status::ok;
    closing_ = &c;
    watch_.cancel();
    return status::pending;
}

void timeout_publisher::end_close() {
    if (!closing_ || below_ != 0 || watch_.is_pending() || turn_.is_posted()) return;
    call& c = *std::exchange(closing_, nullptr);
    c.done(c, status::ok);
}

}  // namespace mqb::core
