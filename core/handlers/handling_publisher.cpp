#include "core/handlers/handling_publisher.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

using stage = handled_send::stage;

handling_publisher::handling_publisher(std::unique_ptr<publisher> handler, publisher& inner, rules how, mailbox& box)
    : handler_(std::move(handler)), inner_(inner), how_(how), box_(box) {}

status handling_publisher::connect(call& c) {
    connecting_ = &c;
    return handler_->connect(c);
}

handled_send& handling_publisher::take(send_call& c) {
    handled_send& s = sends_.take([this](handled_send& made) {
        made.self = this;
        made.asked.of = made.onward.of = &made;
        made.asked.done = [](call& self, status answer) noexcept {
            handled_send& back = *static_cast<handled_send::part&>(self).of;
            back.self->answered(back, answer);
            if (back.is_cancelled) back.self->end_cancelled();
            back.self->advance();
        };
        made.asked.answer = [](send_call& self, std::uint32_t index, const message& response) {
            static_cast<handled_send::part&>(self).of->add_answer(index, response);
        };
        made.onward.done = [](call& self, status answer) noexcept {
            handled_send& back = *static_cast<handled_send::part&>(self).of;
            handling_publisher& all = *back.self;
            --all.sent_;
            all.finish(back, answer);
            all.advance();
        };
    });
    s.take(c);
    s.number = ++started_;
    s.onward.answer = nullptr;
    if (c.answer)
        s.onward.answer = [](send_call& self, std::uint32_t k, const message& response) {
            static_cast<handled_send::part&>(self).of->pass_up_response(k, response);
        };
    return s;
}

status handling_publisher::send(send_call& c) {
    handled_send& s = take(c);
    const bool others_wait = std::ranges::any_of(line_, [](const handled_send* other) { return other->at == stage::waits; });
    line_.push_back(&s);
    if (!others_wait && may_ask()) ask(s);
    if (s.at != stage::is_ready || line_.front() != &s || !may_send()) return status::pending;
    line_.pop_front();
    const status answer = pass_on(s);
    return answer == status::pending ? answer : end(s, answer);
}

void handling_publisher::ask(handled_send& s) {
    s.at = stage::is_asked;
    ++asked_;
    const status answer = handler_->send(s.asked);
    if (answer != status::pending) answered(s, answer);
}

void handling_publisher::answered(handled_send& s, status answer) {
    --asked_;
    s.at = stage::is_ready;
    s.handler_said = answer;
}

// What was started before it and is still under way may have broken lanes of it.
status handling_publisher::pass_on(handled_send& s) {
    s.at = stage::is_sent;
    if (how_.keeps_order)
        sends_.each([&](const handled_send& before) {
            if (!before.upper || before.number >= s.number) return;
            for (const std::uint64_t lane : before.broken) s.add_broken(lane);
        });
    if (!s.is_flush()) {
        s.publish(how_.keeps_order, true);
        if (s.onward.messages.empty()) return status::ok;  // to send that would be a flush
    } else if (s.handler_said != status::ok && s.handler_said != status::unsupported) {
        return status::ok;
    }
    ++sent_;
    const status answer = inner_.send(s.onward);
    if (answer != status::pending) --sent_;
    return answer;
}

status handling_publisher::end(handled_send& s, status answer) {
    s.collect();
    if (answer == status::ok && s.handler_said != status::ok) {
        answer = s.handler_said;
        if (const auto text = s.asked.texts.of(whole_call); !text.empty()) s.upper->texts.set(whole_call, "handler: " + std::string{text});
    }
    if (how_.keeps_order && !s.broken.empty())
        sends_.each([&](handled_send& after) {
            if (!after.upper || after.number <= s.number || after.at == stage::is_sent) return;
            for (const std::uint64_t lane : s.broken) after.add_broken(lane);
        });
    s.forget();
    sends_.give_back(s);
    return answer;
}

void handling_publisher::finish(handled_send& s, status answer) {
    send_call& upper = *s.upper;
    const status now = end(s, answer);
    upper.done(upper, now);
}

void handling_publisher::take_turn() {
    end_cancelled();
    advance();
    end_close();
}

// A caller may start the next send in the answer to one.
void handling_publisher::advance() {
    for (;;) {
        const auto waits = std::ranges::find(line_, stage::waits, &handled_send::at);
        if (waits != line_.end() && may_ask()) {
            ask(**waits);
            continue;
        }
        if (line_.empty() || line_.front()->at != stage::is_ready || !may_send()) return;
        handled_send& s = *line_.front();
        line_.pop_front();
        const status answer = pass_on(s);
        if (answer != status::pending) finish(s, answer);
    }
}

void handling_publisher::cancel(call& c) {
    if (&c == connecting_ || &c == closing_) return handler_->cancel(c);
    handled_send* const found = sends_.find([&](const handled_send& s) { return s.upper == &c; });
    if (!found) return inner_.cancel(c);  // a control
    found->is_cancelled = true;
    if (found->at == stage::is_sent) return inner_.cancel(found->onward);
    if (found->at == stage::is_asked) return handler_->cancel(found->asked);
    turn_.post();
}

void handling_publisher::end_cancelled() {
    for (;;) {
        const auto at = std::ranges::find_if(
            line_, [](const handled_send* s) { return s->is_cancelled && (s->at == stage::waits || s->at == stage::is_ready); });
        if (at == line_.end()) return;
        handled_send& s = **at;
        line_.erase(at);
        s.publish(how_.keeps_order, false);
        finish(s, status::cancelled);
    }
}

status handling_publisher::close(call& c) {
    closing_ = &c;
    if (turn_.is_posted()) return status::pending;
    return handler_->close(c);
}

void handling_publisher::end_close() {
    if (!closing_) return;
    const status answer = handler_->close(*closing_);
    if (answer != status::pending) closing_->done(*closing_, answer);
}

}  // namespace mqb::core
