#include "core/route/chain/screening_publisher.hpp"

#include "core/text/quotations.hpp"

namespace mqb::core {

screening_publisher::screened_send& screening_publisher::take(send_call& request) {
    screened_send& inner = sends_.take([this](screened_send& created) {
        created.self = this;
        created.done = [](call& ended, status answer) noexcept {
            auto& completed = static_cast<screened_send&>(ended);
            send_call& upper = *completed.upper;
            completed.self->finish(completed);
            upper.done(upper, answer);
        };
    });
    inner.upper = &request;
    inner.answer = nullptr;
    if (request.answer != nullptr)
        inner.answer = [](send_call& answered, std::uint32_t index, const message& response) {
            const auto& pending = static_cast<screened_send&>(answered);
            if (index < pending.indexes.size()) pending.upper->answer(*pending.upper, pending.indexes[index], response);
        };
    return inner;
}

status screening_publisher::send(send_call& request) {
    const std::uint32_t first = first_to_screen(request.messages);
    if (first == request.messages.count) return output_->send(request);
    screened_send& inner = take(request);
    for (std::uint32_t index = 0; index < request.messages.count; ++index) {
        message outgoing = request.messages.copy(index);
        verdict decision = index < first ? verdict{} : screen(outgoing);
        if (!decision.refusal.empty()) {
            request.outcomes[index].set(send_result::refused);
            request.texts.set(index, mark_quotations(decision.refusal, request.messages[index].payload.text()));
            continue;
        }
        if (decision.is_discarded) {
            request.outcomes[index].set(send_result::done);
            request.outcomes[index].number = static_cast<std::uint64_t>(became::discarded);
            continue;
        }
        if (!decision.metadata.get().is_null()) {
            outgoing.metadata = decision.metadata.get();
            inner.blocks.push_back(std::move(decision.metadata));
        }
        inner.passed.push_back(outgoing);
        inner.indexes.push_back(index);
    }
    inner.results.assign(inner.passed.size(), outcome{});
    inner.messages = message_list{std::span<const message>{inner.passed}};
    inner.outcomes = list<outcome>{inner.results};
    const status answer = inner.passed.empty() ? status::ok : output_->send(inner);  // an empty send would be a flush
    if (answer != status::pending) finish(inner);
    return answer;
}

void screening_publisher::finish(screened_send& inner) {
    send_call& upper = *std::exchange(inner.upper, nullptr);
    for (std::size_t k = 0; k < inner.passed.size(); ++k) {
        upper.outcomes[inner.indexes[k]] = inner.results[k];
        on_outcome(inner.passed[k], inner.results[k]);
    }
    inner.texts.each(
        [&](std::uint32_t k, std::string_view text) { upper.texts.set(k < inner.indexes.size() ? inner.indexes[k] : whole_call, text); });
    inner.texts.clear();
    inner.passed.clear();
    inner.indexes.clear();
    inner.blocks.clear();
    sends_.give_back(inner);
}

void screening_publisher::cancel(call& request) {
    call* const inner = sends_.find([&](const screened_send& pending) { return pending.upper == &request; });
    output_->cancel(inner != nullptr ? *inner : request);
}

void screening_publisher::cancel_sends_with(const std::function<bool(const message&)>& is_named) {
    sends_.each([&](screened_send& inner) {
        if (std::ranges::any_of(inner.passed, is_named)) output_->cancel(inner);
    });
}

}  // namespace mqb::core
