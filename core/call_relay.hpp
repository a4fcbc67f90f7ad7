// What a decorator needs to pass a call on in a call of its own, whose completion it then sees.
#pragma once

#include "core/call.hpp"

namespace mqb::core {

// Makes `relay` ask for what `request` asks for.
inline void prepare_relay(receive_call& relay, const receive_call& request) noexcept {
    relay.max_messages = request.max_messages;
    relay.max_bytes = request.max_bytes;
    relay.drain = request.drain;
    relay.messages = {};
    relay.batch = nullptr;
    relay.texts.clear();
}

// Relay is a send_call with the member `upper`. Its outcomes and responses go straight to `request`, but its texts do not.
template <class Relay>
void prepare_relay(Relay& relay, send_call& request) noexcept {
    relay.upper = &request;
    relay.messages = request.messages;
    relay.outcomes = request.outcomes;
    relay.texts.clear();
    relay.answer = nullptr;
    if (request.answer == nullptr) return;
    relay.answer = [](send_call& answered, std::uint32_t index, const message& response) {
        send_call& upper = *static_cast<Relay&>(answered).upper;
        upper.answer(upper, index, response);
    };
}

// The message is neither done nor refused, so the caller may send it again.
[[nodiscard]] inline bool is_undone(const outcome& result) noexcept {
    return result.sent() != send_result::done && result.sent() != send_result::refused;
}

[[nodiscard]] inline bool has_undone(const list<outcome>& outcomes) noexcept {
    for (std::uint32_t index = 0; index < outcomes.count; ++index)
        if (is_undone(outcomes[index])) return true;
    return false;
}

}  // namespace mqb::core
