#include "core/reconnect/judging_publisher.hpp"

#include "core/send_relays.hpp"
#include "core/suspect_flag.hpp"

#include <mqb/base/step_judge.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

class judging_publisher final : public publisher {
public:
    explicit judging_publisher(std::unique_ptr<publisher> leaf) : leaf_(std::move(leaf)) {}

    status connect(call& request) override { return leaf_->connect(request); }
    status control(control_call& request) override { return leaf_->control(request); }
    void cancel(call& request) override { leaf_->cancel(sends_.inner_call(request)); }
    status close(call& request) override { return leaf_->close(request); }
    void listen(event_sink* sink) override { leaf_->listen(sink); }

    status send(send_call& request) override {
        send_relay& relay = sends_.take(*this, request);
        const status answer = leaf_->send(relay);
        if (answer != status::pending) on_completion(relay);
        return answer;
    }

    void on_completion(send_relay& relay) {
        relay.texts.each([&](std::uint32_t index, std::string_view text) { relay.upper->texts.set(index, text); });
        for (std::uint32_t index = 0; index < relay.outcomes.count; ++index) judge(relay.messages[index], relay.outcomes[index]);
        sends_.release(relay);
    }

private:
    void judge(const message& subject, outcome& result) {
        if (result.sent() == send_result::done) return judge_.note_success(subject.id);
        if (result.sent() != send_result::again || (result.flags & suspect_flag) == 0) return;
        const bool may_be_refused = (result.flags & may_be_refused_flag) != 0;
        result.flags &= ~(suspect_flag | may_be_refused_flag);
        const auto backoff = may_be_refused ? judge_.judge_refusal(subject.id) : judge_.judge_failure(subject.id);
        if (!backoff) return result.set(may_be_refused ? send_result::refused : send_result::again);
        result.set(send_result::unsent);
        result.number = std::max(result.number, static_cast<std::uint64_t>(backoff->count()));
    }

    const std::unique_ptr<publisher> leaf_;
    send_relays<judging_publisher> sends_;
    base::step_judge judge_;
};

}  // namespace

std::unique_ptr<publisher> judging_suspects(std::unique_ptr<publisher> leaf, const promises& of_input) {
    if (of_input.has(promises::returns_failures)) return leaf;
    return std::make_unique<judging_publisher>(std::move(leaf));
}

}  // namespace mqb::core
