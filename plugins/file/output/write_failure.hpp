// The outcome of the first message that a failed write has left out.
#pragma once

#include <cerrno>

#include <mqb/sdk/send_call.hpp>

namespace mqb::file {

// The host stops a replay whose error contains this text, because the paused route would hold the lock forever.
inline constexpr std::string_view has_other_publisher = "is open in another publisher";

// A full disk is not the fault of the message, so it does not count as a delivery attempt.
inline void mark_unwritten(const sdk::send_call& call, std::uint32_t index, int error, std::string_view reason) noexcept {
    call.again(index, reason);
    if (error == ENOSPC || error == EDQUOT) call.unsent(index);
}

}  // namespace mqb::file
