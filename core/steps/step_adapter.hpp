// Pairs of adapters that give a step its keys from the outside. Side: consumer or publisher.
#pragma once

#include "core/registry.hpp"

#include <functional>

namespace mqb::core {

// Both adapters and the step are parts of the chain, which connects and closes each of them.
template <class Side>
struct step_adapters {
    std::unique_ptr<Side> inner;                             // what the step wraps
    std::function<std::unique_ptr<Side>(Side&)> make_outer;  // called once, with the step; the result refers to `inner`
};

// Appends the step's place to its own errors, and changes nothing else.
[[nodiscard]] step_adapters<consumer> naming_adapters(consumer& inner, const instance_context& context);
[[nodiscard]] step_adapters<publisher> naming_adapters(publisher& inner, const instance_context& context);

// Applies `when` and `on_error`. On an output, `overlaps` says that the step accepts a send while others are pending.
[[nodiscard]] step_adapters<consumer> input_gate_adapters(consumer& inner, const instance_context& context);
[[nodiscard]] step_adapters<publisher> output_gate_adapters(publisher& inner, const instance_context& context, bool overlaps);

[[nodiscard]] inline bool is_failed_settlement(const settle_entry& entry) noexcept {
    if (entry.what != disposition::nack) return entry.what == disposition::reject;
    const std::string_view reason = entry.reason;
    return reason != put_off && reason != given_back;
}

[[nodiscard]] inline bool has_failed_settlement(const list<const settle_entry>& entries) noexcept {
    for (std::uint32_t index = 0; index < entries.count; ++index)
        if (is_failed_settlement(entries[index])) return true;
    return false;
}

[[nodiscard]] inline bool is_failed_send(const outcome& result) noexcept {
    return result.sent() == send_result::refused || result.sent() == send_result::again || result.sent() == send_result::uncertain;
}

}  // namespace mqb::core
