// What a route waits for while a message does not get through.
#pragma once

#include "core/call.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::core {

enum class wait_reason : std::uint8_t {
    message,     // it fails for a reason of its own
    connection,  // connecting fails, or each send loses the connection
    throttling,
    space,
    limit,     // the messages that wait have used up a limit, which stops the others
    response,  // the output has not said what became of it
    output,    // the output fails, and no message is known to be the cause
    step,      // likewise for a step of the input
};
inline constexpr std::array<std::string_view, 8> wait_reason_names{"message", "connection", "throttling", "space",
                                                                   "limit",   "response",   "output",     "step"};
[[nodiscard]] inline std::string_view to_text(wait_reason reason) { return wait_reason_names.at(static_cast<std::size_t>(reason)); }

// The latest failure of a message that is tried again.
struct setback {
    wait_reason cause = wait_reason::response;
    std::string endpoint = {};  // its path; empty: the output
    std::string error = {};
    std::uint32_t failures = 0;  // including those that use no attempt
    bool is_alone = true;        // false: a connection was lost with further messages, each of which may be the cause
    bool is_limited = false;     // the step that retries it gives it up by itself
    bool is_outage = false;      // the step that has failed it does not blame it
};

// What an outcome that is neither done nor refused says about the cause. `answer` is that of its send.
[[nodiscard]] wait_reason cause_of(const outcome& result, status answer) noexcept;

// The message that a failed send waits for: the first that was tried in vain, or else the first that was not sent.
struct send_front {
    std::uint32_t position = 0;
    wait_reason cause = wait_reason::output;
};
[[nodiscard]] send_front front_of(const list<outcome>& outcomes, status answer) noexcept;

// A stall, as the status of a route shows it.
struct route_stall {
    wait_reason waits_for = wait_reason::connection;
    std::chrono::system_clock::time_point since = {};
    std::string error = {};
    std::string message_id = {};  // a UUID; empty if no message is known to be in front
    std::uint64_t message_size = 0;
    std::string remedy = {};  // quotes no message
    bool can_skip = false;
};

// A wait counts as a stall from this age on.
inline constexpr std::chrono::seconds min_stall_age{10};
inline constexpr std::string_view outage_remedy = "the route continues by itself when it can connect";

// The route answers this control of its input itself. See message_skipper.
inline constexpr std::string_view skip_control = "route.skip";

}  // namespace mqb::core
