// Finds the dropped and failed messages in a settlement or in the outcomes of a send.
#pragma once

#include "core/call.hpp"

namespace mqb::core {

// Those after `failed` have the values of `became`.
enum class removal_cause : std::uint8_t { failed, filtered, duplicate, discarded, dead_lettered };
inline constexpr std::size_t removal_causes = 5;

struct removal {
    std::uint32_t index;  // of the message
    removal_cause cause;
    std::string_view reason;  // borrowed from the call
};

[[nodiscard]] bool is_all_delivered(const send_call& completed) noexcept;

// Both replace the content of `into`. A message that was handed back without an attempt has not failed.
void find_removals(const send_call& completed, std::vector<removal>& into);
void find_removals(const settle_call& request, std::uint32_t batch_size, std::vector<removal>& into);

}  // namespace mqb::core
