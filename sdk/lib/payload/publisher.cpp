#include "payload/publisher.hpp"

#include <algorithm>
#include <utility>

namespace mqb::payload {

using sdk::status;

publisher::one_send& publisher::free_one() {
    const auto at = std::ranges::find_if(sends_, [](const auto& s) { return s->is_free; });
    if (at != sends_.end()) return **at;
    auto made = make();
    made->self = this;
    return *sends_.emplace_back(std::move(made));
}

void publisher::copy_given(one_send& s) {
    mqb_send& raw = s.below.raw();
    s.messages.copy(s.given.raw().messages);
    raw.messages = s.messages.list();
    raw.outcomes = s.given.raw().outcomes;
    raw.answer = nullptr;
    if (s.given.raw().answer)
        raw.answer = [](mqb_send* below, std::uint32_t index, const mqb_message* response) {
            sdk::outgoing<mqb_send>::from(*below).owner<one_send>().given.answer(index, *response);
        };
}

// It is taken only when nothing can throw any more.
status publisher::send(sdk::send_call& call) {
    one_send& s = free_one();
    s.given = call;
    s.payloads.clear();
    change(s);
    // Nothing is left to be sent: below, an empty send would ask for something else.
    if (s.below.raw().messages.count == 0 && !call.flushes()) return report(s), status::done;
    s.is_free = false;
    const status answer = s.below.run([this](mqb_send* below) { return inner()->table->send(inner(), below); }, ended, s);
    if (answer == status::pending) {
        s.above = call.later();
        return answer;
    }
    report(s);
    s.below.explain_to(s.given);
    s.is_free = true;
    return answer;
}

void publisher::report(one_send& s) const {
    for (std::uint32_t i = 0; i < s.given.size(); ++i)
        if (const std::string& text = s.below.text(i); !text.empty()) s.given.explain(i, text);
}

void publisher::ended(one_send& s, status answer) {
    s.self->report(s);
    s.below.explain_to(s.given);
    auto above = std::move(s.above);
    s.is_free = true;
    above.complete(answer);
}

void publisher::cancel(std::uint64_t operation) {
    const auto at = std::ranges::find_if(sends_, [&](const auto& s) { return !s->is_free && s->above && s->above.id() == operation; });
    if (at != sends_.end()) inner()->table->cancel(inner(), (*at)->below.id());
}

}  // namespace mqb::payload
