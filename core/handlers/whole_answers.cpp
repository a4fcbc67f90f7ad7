#include "core/handlers/whole_answers.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace mqb::core {

namespace {
constexpr std::uint64_t bytes_each = 128;  // beside payload and metadata
}

whole_answers::one_send& whole_answers::take(send_call& c) {
    one_send& s = sends_.take([this](one_send& made) {
        made.self = this;
        made.done = [](call& self, status answer) noexcept {
            auto& back = static_cast<one_send&>(self);
            send_call& upper = *back.upper;
            back.self->bring_up(back);
            upper.done(upper, answer);
        };
        made.answer = [](send_call& self, std::uint32_t index, const message& response) {
            auto& asked = static_cast<one_send&>(self);
            asked.self->add(asked, index, response);
        };
    });
    s.upper = &c;
    s.messages = c.messages;
    s.outcomes = c.outcomes;
    s.texts.clear();
    return s;
}

void whole_answers::add(one_send& s, std::uint32_t index, const message& response) {
    if (index >= s.messages.count) return;
    if (!s.too_much.empty() && s.too_much.back() == index) return;
    const std::uint64_t bytes = bytes_each + response.payload.size + response.metadata.size;
    if (s.bytes + bytes > most_bytes_) {
        std::erase_if(s.answers, [&](const answer_to& a) {
            const bool is_its = a.index == index;
            if (is_its) s.bytes -= bytes_each + a.what.get().payload.size + a.what.get().metadata.size;
            return is_its;
        });
        s.too_much.push_back(index);
        return;
    }
    s.bytes += bytes;
    s.answers.push_back({index, owned_message{response}});
}

status whole_answers::send(send_call& c) {
    one_send& s = take(c);
    const status answer = handler_->send(s);
    if (answer != status::pending) bring_up(s);
    return answer;
}

void whole_answers::bring_up(one_send& s) {
    send_call& upper = *s.upper;
    s.texts.each([&](std::uint32_t index, std::string_view text) { upper.texts.set(index, text); });
    for (const std::uint32_t index : s.too_much) {
        if (s.outcomes[index].sent() != send_result::done) continue;
        s.outcomes[index].set(send_result::refused);
        upper.texts.set(index, "the output for this batch exceeds " + std::to_string(most_bytes_) + " bytes (max_in_flight_bytes)");
    }
    for (const answer_to& a : s.answers)
        if (s.outcomes[a.index].sent() == send_result::done) upper.answer(upper, a.index, a.what.get());
    s.upper = nullptr;
    s.answers.clear();
    s.too_much.clear();
    s.bytes = 0;
    sends_.give_back(s);
}

void whole_answers::cancel(call& c) {
    one_send* const found = sends_.find([&](const one_send& s) { return s.upper == &c; });
    handler_->cancel(found ? static_cast<call&>(*found) : c);
}

}  // namespace mqb::core
