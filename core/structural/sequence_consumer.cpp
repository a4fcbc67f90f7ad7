#include "core/structural/sequence_consumer.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

sequence_consumer::sequence_consumer(std::vector<std::unique_ptr<consumer>> phases, std::size_t first, phase_cursor cursor, mailbox& box)
    : phases_(std::move(phases)), at_(first), cursor_(std::move(cursor)), box_(box) {
    turn_.self = asked_.self = this;
    turn_.deliver = [](mail& m) noexcept {
        auto& now = static_cast<turn&>(m);
        now.is_posted = false;
        now.self->take_turn();
    };
    asked_.done = [](call& c, status answer) noexcept {
        sequence_consumer& self = *static_cast<asking&>(c).self;
        bool goes_on = false;
        status told = self.heard(answer, goes_on);
        if (goes_on) told = self.ask();
        if (told != status::pending) self.finish(told);
    };
}

status sequence_consumer::connect(call& c) {
    std::vector<consumer*> all;
    for (std::size_t i = at_; i < phases_.size(); ++i) all.push_back(phases_[i].get());
    return turns_.start(c, std::move(all), &consumer::connect, in_turn<consumer>::at_failure::stop);
}

status sequence_consumer::close(call& c) {
    closing_ = &c;
    if (turn_.is_posted) return status::pending;
    std::vector<consumer*> all;
    for (const auto& phase : phases_) all.push_back(phase.get());
    std::ranges::reverse(all);
    return turns_.start(c, std::move(all), &consumer::close, in_turn<consumer>::at_failure::go_on);
}

status sequence_consumer::receive(receive_call& c) {
    upper_ = &c;
    is_cancelled_ = false;
    const status answer = ask();
    if (answer != status::pending) upper_ = nullptr;
    return answer;
}

status sequence_consumer::ask() {
    while (true) {
        asked_.max_messages = upper_->max_messages;
        asked_.max_bytes = upper_->max_bytes;
        asked_.drain = upper_->drain || !is_last();
        asked_.messages = {};
        asked_.batch = nullptr;
        asked_.texts.clear();
        was_settled_ = open_ == 0;
        is_asked_ = true;
        const status answer = now().receive(asked_);
        if (answer == status::pending) return answer;
        bool goes_on = false;
        const status told = heard(answer, goes_on);
        if (!goes_on) return told;
    }
}

status sequence_consumer::heard(status answer, bool& goes_on) {
    is_asked_ = false;
    asked_.texts.each([this](std::uint32_t index, std::string_view text) { upper_->texts.set(index, text); });
    if (answer == status::ok && asked_.batch) {
        ++open_;
        upper_->messages = asked_.messages;
        upper_->batch = asked_.batch;
    }
    if (answer != status::end || is_last()) return answer;
    if (is_cancelled_) return status::cancelled;
    if (!was_settled_) {
        if (open_ == 0) post();  // all was settled meanwhile: it is asked once more
        return status::pending;
    }
    if (const auto saved = cursor_.save(at_ + 1); !saved) {
        upper_->texts.set(whole_call, "the end of a phase cannot be kept: " + saved.error().text);
        return status::retry;
    }
    ++at_;
    goes_on = true;
    return status::ok;
}

void sequence_consumer::free_batch(void* batch) {
    now().free_batch(batch);
    if (--open_ == 0 && upper_ && !is_asked_) post();
}

void sequence_consumer::post() {
    if (!std::exchange(turn_.is_posted, true)) box_.put(turn_);
}

void sequence_consumer::take_turn() {
    if (closing_) {
        call& c = *closing_;
        const status answer = close(c);
        if (answer != status::pending) c.done(c, answer);
        return;
    }
    if (!upper_ || is_asked_) return;
    const status answer = is_cancelled_ ? status::cancelled : open_ == 0 ? ask() : status::pending;
    if (answer != status::pending) finish(answer);
}

void sequence_consumer::finish(status answer) {
    receive_call& c = *std::exchange(upper_, nullptr);
    c.done(c, answer);
}

void sequence_consumer::cancel(call& c) {
    if (turns_.works_for(c)) return turns_.cancel();
    if (&c != upper_) return now().cancel(c);
    is_cancelled_ = true;
    if (is_asked_)
        now().cancel(asked_);
    else
        post();
}

void sequence_consumer::listen(event_sink* sink) {
    for (const auto& phase : phases_) phase->listen(sink);
}

}  // namespace mqb::core
