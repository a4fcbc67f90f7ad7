#include "core/structural/sequence_consumer.hpp"

#include "core/stateful/store_batch.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

sequence_consumer::sequence_consumer(std::vector<std::unique_ptr<consumer>> phases, std::size_t first, phase_cursor cursor, mailbox& box,
                                     attachments kept)
    : phases_(std::move(phases)), at_(first), cursor_(std::move(cursor)), box_(box), kept_(std::move(kept)) {
    asked_.self = this;
    asked_.done = [](call& c, status answer) noexcept {
        sequence_consumer& self = *static_cast<asking&>(c).self;
        bool goes_on = false;
        status told = self.heard(answer, goes_on);
        if (goes_on) told = self.ask();
        if (told != status::pending) self.finish(told);
    };
}

status sequence_consumer::connect(call& c) {
    connecting_ = &c;
    errand_ = {};
    const status answer = connect_all(c).start([this, &c](status came) { connecting_ = nullptr, c.done(c, came); });
    if (answer != status::pending) connecting_ = nullptr;
    return answer;
}

errand sequence_consumer::connect_all(call& c) {
    status answer = co_await kept_.connect(c, errand_);
    if (answer == status::ok && kept_.store) {
        const std::string key = cursor_.key();
        store_batch mark;
        mark.get(key);
        answer = co_await mark.apply(*kept_.store, errand_);
        const auto reached = mark.is_ok(0) ? cursor_.phase_of(mark.value(0), phases_.size()) : result<std::size_t>{0u};
        if (!reached) {
            c.texts.set(whole_call, reached.error().text);
            co_return status::bad_config;
        }
        at_ = *reached;
    }
    for (std::size_t i = at_; i < phases_.size() && answer == status::ok; ++i) answer = co_await connect_for(c, *phases_[i], errand_);
    co_return answer;
}

status sequence_consumer::close(call& c) {
    closing_ = &c;
    return turn_.is_posted() ? status::pending : close_all(c).start_for(c);
}

errand sequence_consumer::close_all(call& c) {
    status answer = co_await kept_.close(c);
    for (std::size_t i = phases_.size(); i-- > 0;) answer = co_await close_for(c, *phases_[i], answer);
    co_return answer;
}

errand sequence_consumer::go_to_next() {
    status answer = status::ok;
    if (kept_.store) {
        const std::string key = cursor_.key(), value = cursor_.mark_of(at_ + 1);
        store_batch mark;
        mark.put(key, value);
        answer = co_await mark.apply(*kept_.store, errand_);
    }
    if (answer == status::ok) ++at_;
    co_return answer;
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
        if (on_batch_) on_batch_(at_);
        upper_->messages = asked_.messages;
        upper_->batch = asked_.batch;
    }
    if (answer != status::end || is_last()) return answer;
    if (is_cancelled_) return status::cancelled;
    if (!was_settled_) {
        if (open_ == 0) turn_.post();  // all was settled meanwhile: it is asked once more
        return status::pending;
    }
    if (const auto saved = cursor_.save(at_ + 1); !saved) {
        upper_->texts.set(whole_call, "cannot save the checkpoint before switching to the next endpoint: " + saved.error().text);
        return status::retry;
    }
    errand_ = {};
    answer = go_to_next().start([this](status came) { came == status::ok ? turn_.post() : finish(came); });
    goes_on = answer == status::ok;
    return answer;
}

void sequence_consumer::free_batch(void* batch) {
    now().free_batch(batch);
    if (--open_ == 0 && upper_ && !is_asked_) turn_.post();
}

void sequence_consumer::take_turn() {
    if (closing_) {
        call& c = *closing_;
        const status answer = close(c);
        if (answer != status::pending) c.done(c, answer);
        return;
    }
    if (!upper_ || is_asked_ || errand_.ends_wait) return;
    const status answer = is_cancelled_ ? status::cancelled : open_ == 0 ? ask() : status::pending;
    if (answer != status::pending) finish(answer);
}

void sequence_consumer::finish(status answer) {
    receive_call& c = *std::exchange(upper_, nullptr);
    c.done(c, answer);
}

void sequence_consumer::cancel(call& c) {
    if (&c == connecting_) return errand_.request();
    if (&c == closing_) return;
    if (&c != upper_) return now().cancel(c);
    is_cancelled_ = true;
    if (errand_.ends_wait)
        errand_.request();
    else if (is_asked_)
        now().cancel(asked_);
    else
        turn_.post();
}

void sequence_consumer::listen(event_sink* sink) {
    for (const auto& phase : phases_) phase->listen(sink);
    kept_.listen(sink);
}

}  // namespace mqb::core
