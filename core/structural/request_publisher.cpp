#include "core/structural/request_publisher.hpp"

#include "core/structural/branch_answer.hpp"
#include "core/text/quotations.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace mqb::core {

namespace {
constexpr std::size_t to = 0, forward_to = 1;
}

request_publisher::request_publisher(std::vector<branch> both, rules how, mailbox& box, stage_log log, chain_links* links)
    : branches_(std::move(both)), how_(how), box_(box), log_(std::move(log)), others_(branches_), membership_(links, *this) {}

void request_publisher::set_up(one_send& made) {
    made.self = this;
    made.question.of = made.forward.of = &made;
    made.question.answer = [](send_call& self, std::uint32_t i, const message& answer) {
        one_send& s = *static_cast<part&>(self).of;
        s.self->keep_answer(s, i, answer);
    };
    made.question.done = [](call& self, status answer) noexcept {
        one_send& s = *static_cast<part&>(static_cast<send_call&>(self)).of;
        request_publisher& all = *s.self;
        if (!all.asked(s, answer)) return;
        if (const status now = all.forward(s); now != status::pending) all.finish(s, now);
        all.go_on();
    };
    made.forward.done = [](call& self, status answer) noexcept {
        one_send& s = *static_cast<part&>(static_cast<send_call&>(self)).of;
        s.self->forwarded(s);
        s.self->finish(s, s.self->merged(s, answer));
    };
}

request_publisher::one_send& request_publisher::take(send_call& c) {
    one_send& s = sends_.take([this](one_send& made) { set_up(made); });
    const std::uint32_t n = c.messages.count;
    s.upper = &c;
    s.at = stage::asking;
    s.is_cancelled = false;
    s.came.assign(n, outcome{});
    s.has_answer.assign(n, false);
    s.answers.resize(n);
    s.question.texts.clear();
    s.question.messages = c.messages;
    s.question.outcomes = list<outcome>{std::span<outcome>{s.came}};
    s.forward.texts.clear();
    s.forward.answer = nullptr;
    if (c.answer)
        s.forward.answer = [](send_call& self, std::uint32_t k, const message& response) {
            const one_send& mine = *static_cast<part&>(self).of;
            if (k < mine.index.size()) mine.upper->answer(*mine.upper, mine.index[k], response);
        };
    return s;
}

status request_publisher::send(send_call& c) {
    one_send& s = take(c);
    line_.push_back(&s);
    const status answer = branches_[to].to->send(s.question);
    if (answer == status::pending || !asked(s, answer)) return status::pending;
    const status now = forward(s);
    if (now != status::pending) recycle(s);
    return now;
}

// Of several the first one counts.
void request_publisher::keep_answer(one_send& s, std::uint32_t i, const message& answer) {
    if (i >= s.has_answer.size() || s.has_answer[i]) return;
    s.has_answer[i] = true;
    s.answers[i] = owned_message{answer};
}

bool request_publisher::asked(one_send& s, status answer) {
    s.asked = answer == status::disconnected ? status::retry : answer;
    s.at = stage::waiting;
    return may_go_on(s);
}

// A flush comes behind the answers to everything before it.
bool request_publisher::may_go_on(const one_send& s) const { return line_.front() == &s || (!how_.keeps_order && !s.is_flush()); }

void request_publisher::go_on() {
    while (!line_.empty() && line_.front()->at == stage::waiting) {
        one_send& s = *line_.front();
        if (const status now = forward(s); now != status::pending) finish(s, now);
    }
}

status request_publisher::forward(one_send& s) {
    std::erase(line_, &s);
    s.at = stage::forwarding;
    s.next.clear();
    s.index.clear();
    const std::uint64_t before = unanswered_;
    for (std::uint32_t i = 0; i < s.came.size(); ++i) decide(s, i);
    if (unanswered_ != before) tell_of_unanswered(before);
    if (s.is_flush() ? s.is_cancelled : s.next.empty()) return merged(s, status::ok);
    s.went.assign(s.next.size(), outcome{});
    s.forward.messages = message_list{std::span<const message>{s.next}};
    s.forward.outcomes = list<outcome>{std::span<outcome>{s.went}};
    const status answer = branches_[forward_to].to->send(s.forward);
    if (answer == status::pending) return answer;
    forwarded(s);
    return merged(s, answer);
}

// What goes on of question `i`, or what its caller gets.
void request_publisher::decide(one_send& s, std::uint32_t i) {
    const outcome& o = s.came[i];
    if (o.sent() != send_result::done) return goes_on_failed(s, o) ? add_failed(s, i) : leave(s, i);
    if (!s.has_answer[i]) {
        if (o.delivered()) ++unanswered_;
        return leave(s, i);
    }
    if (s.is_cancelled) {
        s.upper->outcomes[i].set(send_result::uncertain);
        s.upper->texts.set(i, "cancelled after the response arrived and before it was forwarded");
        return;
    }
    message m = s.upper->messages.copy(i);
    m.payload = s.answers[i].get().payload;
    m.metadata = s.answers[i].get().metadata;
    s.next.push_back(m);
    s.index.push_back(i);
}

bool request_publisher::goes_on_failed(const one_send& s, const outcome& o) const {
    if (!how_.forwards_failures || s.is_cancelled || s.asked == status::bad_config) return false;
    if (o.sent() == send_result::refused) return true;
    return !hurries_ && s.asked != status::cancelled && (o.sent() == send_result::again || o.sent() == send_result::uncertain);
}

// The message itself goes on, with the reason.
void request_publisher::add_failed(one_send& s, std::uint32_t i) {
    message m = s.upper->messages.copy(i);
    const std::string_view text = s.question.texts.best(i);
    const std::string why = text.empty() ? branches_[to].placed(plainly(s.came[i].sent())) : std::string{text};
    const std::string shown = show_quotations(why);
    const std::array edits{text_edit{"mqb.request.error", shown}};
    counted_block block = edited(m.metadata, edits);
    if (!block.get().owner) return leave(s, i);  // no room for it: unmarked it would pass for an answer
    if (!how_.discards_answers && !std::exchange(has_warned_of_failure_, true))
        log_.warn("a request failed (" + why +
                  "), so the original message is forwarded in place of a response; set on_error: fail to retry or dead-letter such "
                  "messages. This is logged once");
    m.metadata = block.get();
    s.blocks.push_back(std::move(block));
    s.next.push_back(m);
    s.index.push_back(i);
}

// It is for the caller as it was for us.
void request_publisher::leave(one_send& s, std::uint32_t i) {
    s.upper->outcomes[i] = s.came[i];
    if (s.came[i].sent() == send_result::done) return;
    std::string_view text = s.question.texts.best(i);
    if (text.empty()) text = plainly(s.came[i].sent());
    if (!text.empty()) s.upper->texts.set(i, branches_[to].placed(text));
}

void request_publisher::tell_of_unanswered(std::uint64_t before) {
    if (how_.discards_answers) return;
    if (sink_) sink_->on_count("unanswered", static_cast<std::int64_t>(unanswered_ - before));
    if (before == 0)
        log_.warn(branches_[to].path +
                  " accepted a message without responding, so nothing is forwarded for it; further cases are only counted");
}

void request_publisher::forwarded(one_send& s) {
    for (std::uint32_t k = 0; k < s.index.size(); ++k) {
        const std::uint32_t i = s.index[k];
        s.upper->outcomes[i] = s.went[k];
        if (s.went[k].sent() == send_result::done) continue;
        std::string_view text = s.forward.texts.best(k);
        if (text.empty()) text = plainly(s.went[k].sent());
        if (!text.empty()) s.upper->texts.set(i, branches_[forward_to].placed(text));
    }
}

// A failure of the question counts where something of it is left.
status request_publisher::merged(const one_send& s, status of_forward) const {
    if (s.is_cancelled && s.next.empty()) return status::cancelled;
    const bool is_flush = s.is_flush();
    if (of_forward == status::disconnected) of_forward = status::retry;
    const auto is_left = [&] {
        for (std::uint32_t i = 0; i < s.came.size(); ++i)
            if (s.came[i].sent() != send_result::done && !std::ranges::binary_search(s.index, i)) return true;
        return false;
    };
    const status of_question = is_flush || s.asked == status::bad_config || is_left() ? s.asked : status::ok;
    const bool forward_counts = weight_of(of_forward, is_flush) > weight_of(of_question, is_flush);
    const status answer = forward_counts ? of_forward : of_question;
    if (weight_of(answer, is_flush) == 0) return status::ok;
    const std::size_t which = forward_counts ? forward_to : to;
    const auto text = (forward_counts ? s.forward : s.question).texts.best(whole_call);
    if (!text.empty()) s.upper->texts.set(whole_call, branches_[which].placed(text));
    return answer;
}

void request_publisher::finish(one_send& s, status answer) {
    send_call& upper = *s.upper;
    recycle(s);
    upper.done(upper, answer);
}

void request_publisher::recycle(one_send& s) {
    s.upper = nullptr;
    s.answers.clear();
    s.next.clear();
    s.blocks.clear();
    sends_.give_back(s);
}

void request_publisher::cancel(call& c) {
    if (&c == closing_) return;  // closes as soon as the mail has come
    one_send* const s = sends_.find([&](const one_send& one) { return one.upper == &c; });
    if (!s) return (void)others_.cancel(c);
    s->is_cancelled = true;
    if (s->at == stage::asking) return branches_[to].to->cancel(s->question);
    if (s->at == stage::forwarding) return branches_[forward_to].to->cancel(s->forward);
    turn_.post();
}

void request_publisher::take_turn() {
    take_out_cancelled();
    if (!closing_) return;
    call& c = *std::exchange(closing_, nullptr);
    if (const status answer = others_.close(c); answer != status::pending) c.done(c, answer);
}

// Those that wait for others before them.
void request_publisher::take_out_cancelled() {
    for (;;) {
        const auto next = std::ranges::find_if(line_, [](const one_send* s) { return s->is_cancelled && s->at == stage::waiting; });
        if (next == line_.end()) break;
        one_send& s = **next;
        finish(s, forward(s));  // cancelled: nothing of it goes on
    }
    go_on();
}

status request_publisher::close(call& c) {
    if (unanswered_ > 1 && !how_.discards_answers) log_.warn(std::to_string(unanswered_) + " messages were accepted without a response");
    if (!turn_.is_posted()) return others_.close(c);
    closing_ = &c;
    return status::pending;
}

void request_publisher::listen(event_sink* sink) {
    sink_ = sink;
    for (const branch& b : branches_) b.to->listen(sink);
}

}  // namespace mqb::core
