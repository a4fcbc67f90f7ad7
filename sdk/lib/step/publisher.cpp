#include "step/publisher.hpp"

#include <mqb/independent.h>

#include <utility>

namespace mqb::step {

namespace {

// The outcome of a message is that of its part with the highest rank, so that no part is lost.
int rank_of(const mqb_outcome& outcome) noexcept {
    switch (outcome.result) {
        case MQB_DONE: return outcome.number == 0 ? 1 : 0;  // one that was sent counts more than one that was filtered
        case MQB_REFUSED: return 2;
        case MQB_UNSENT: return 3;
        default: return 4;
    }
}

}  // namespace

publisher::publisher(const sdk::context& context, setup step)
    : publisher_middleware(context), runner_(
                                         context, std::move(step), [this] { wake(); }, [this] { wake(); }) {}

sdk::status publisher::send(sdk::send_call& call) {
    call_ = call;
    stage_ = stage::processing;
    is_cancelled_ = false;
    next_ = 0;
    status_ = sdk::status::done;
    results_.clear();
    runner_.begin_group();
    if (call.flushes()) start_send();
    const sdk::status outcome = advance();
    if (outcome == sdk::status::pending) pending_ = call.later();
    return outcome;
}

void publisher::cancel(std::uint64_t operation) {
    if (!pending_ || pending_.id() != operation) return;
    is_cancelled_ = true;
    runner_.cancel_load();
    runner_.cancel_save();
    if (inner_send_.is_running()) inner()->table->cancel(inner(), inner_send_.id());
}

void publisher::wake() {
    const sdk::status outcome = advance();
    if (outcome != sdk::status::pending) std::exchange(pending_, {}).complete(outcome);
}

sdk::status publisher::advance() try {
    while (stage_ != stage::sending) {
        if (stage_ == stage::saving) {
            const sdk::status saved = runner_.save();
            if (saved == sdk::status::pending && is_cancelled_) runner_.cancel_save();
            if (saved == sdk::status::pending) return saved;
            report_effects();
            if (saved != sdk::status::done) return saved;
            stage_ = stage::processing;
        }
        if (next_ == call_.size() || status_ != sdk::status::done) return status_;
        if (const sdk::status processed = process(); processed != sdk::status::done) return processed;
    }
    return sdk::status::pending;
} catch (const std::exception& error) {
    for (const result& current : results_)
        if (current.effect) current.effect->finish(false);
    report_effects();
    const auto* const known = dynamic_cast<const sdk::failure*>(&error);
    const bool is_fatal = known != nullptr && known->answer == sdk::status::bad_config;
    return call_.fail(is_fatal ? sdk::status::bad_config : sdk::status::retry,
                      sdk::join(runner_.name(), ": ", std::string_view(error.what())));
}

sdk::status publisher::process() {
    results_.clear();
    if (const sdk::status outcome = runner_.run(call_.raw().messages, next_, results_); outcome != sdk::status::done) {
        if (is_cancelled_) runner_.cancel_load();
        return outcome;
    }
    if (is_cancelled_) {
        for (const result& current : results_)
            if (current.effect) current.effect->finish(false);
        return sdk::status::cancelled;
    }
    next_ = results_.back().outcome == verdict::retry ? call_.size() : results_.back().index + 1;
    start_send();
    return sdk::status::done;
}

void publisher::start_send() {
    messages_.clear();
    owners_.clear();
    for (std::size_t owner = 0; owner < results_.size(); ++owner) {
        results_[owner].append_messages(call_.raw().messages, messages_);
        owners_.resize(messages_.size(), owner);
    }
    const auto count = static_cast<std::uint32_t>(messages_.size());
    outcomes_.assign(count, {});
    if (count == 0 && !call_.flushes()) return finish_send(sdk::status::done);  // an empty send would flush

    const auto on_response = [](mqb_send* raw, std::uint32_t index, const mqb_message* response) {
        const auto& self = sdk::outgoing<mqb_send>::from(*raw).owner<publisher>();
        if (index < self.owners_.size()) self.call_.answer(self.results_[self.owners_[index]].index, *response);
    };
    const auto on_completion = [](publisher& self, sdk::status completion) {
        self.finish_send(completion);
        self.wake();
    };
    mqb_send& request = inner_send_.raw();
    request.messages = mqb_list_of(messages_.data(), count, sizeof(mqb_message));
    request.outcomes = mqb_list_of(outcomes_.data(), count, sizeof(mqb_outcome));
    request.answer = call_.raw().answer != nullptr ? +on_response : nullptr;
    stage_ = stage::sending;
    const sdk::status outcome =
        inner_send_.run([this](mqb_send* raw) { return inner()->table->send(inner(), raw); }, +on_completion, *this);
    if (outcome != sdk::status::pending) finish_send(outcome);
}

void publisher::finish_send(sdk::status outcome) {
    stage_ = stage::saving;
    status_ = outcome;
    if (outcome != sdk::status::done) inner_send_.explain_to(call_);
    std::size_t end = 0;
    for (std::size_t owner = 0; owner < results_.size(); ++owner) {
        const result& current = results_[owner];
        const std::size_t first = end;
        while (end < owners_.size() && owners_[end] == owner) ++end;
        switch (current.outcome) {
            case verdict::forward: report_forwarded(current, first, end); break;
            case verdict::reject: call_.refused(current.index, current.error); break;
            case verdict::retry: call_.again(current.index, current.error); break;
            case verdict::drop:
                call_.done(current.index);
                call_.outcome(current.index).number = MQB_FILTERED;
                break;
        }
        if (current.effect) current.effect->finish(call_.outcome(current.index).result == MQB_DONE);
    }
}

// Its parts are the messages from `first` to `end`.
void publisher::report_forwarded(const result& current, std::size_t first, std::size_t end) {
    std::size_t worst = first;
    bool has_sent_part = false;
    for (std::size_t part = first; part < end; ++part) {
        if (rank_of(outcomes_[part]) > rank_of(outcomes_[worst])) worst = part;
        has_sent_part = has_sent_part || outcomes_[part].result == MQB_DONE;
    }
    mqb_outcome& outcome = call_.outcome(current.index);
    outcome = outcomes_[worst];
    if (outcome.result == MQB_DONE) return;
    if (has_sent_part) outcome.flags |= MQB_MAY_HAVE_ARRIVED;
    if (const std::string& error = inner_send_.text(static_cast<std::uint32_t>(worst)); !error.empty()) call_.explain(current.index, error);
    if (outcome.result != MQB_REFUSED) next_ = call_.size();  // later messages would overtake it
}

// A message whose changes are not saved is sent again.
void publisher::report_effects() {
    for (const result& current : results_) {
        mqb_outcome& outcome = call_.outcome(current.index);
        if (!current.effect || current.effect->now == transaction::phase::saved || outcome.result != MQB_DONE) continue;
        call_.unsent(current.index);
        if (current.outcome == verdict::forward) outcome.flags |= MQB_MAY_HAVE_ARRIVED;
        next_ = call_.size();
    }
}

}  // namespace mqb::step
