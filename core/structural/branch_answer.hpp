// branch_answer: how the answers of several branches count as one.
#pragma once

#include "core/call.hpp"

#include <string_view>

namespace mqb::core {

// What counts most of several answers; 0: it is no failure. To a flush: who could not finish may be asked again, as long as nobody can
// never.
[[nodiscard]] constexpr int weight_of(status answer, bool is_flush) noexcept {
    switch (answer) {
        case status::bad_config: return 5;
        case status::rejected: return is_flush ? 1 : 4;
        case status::unsupported: return is_flush ? 0 : 4;
        case status::cancelled: return is_flush ? 2 : 3;
        case status::retry: return is_flush ? 3 : 2;
        default: return 0;
    }
}

// Where a branch does not say why.
[[nodiscard]] constexpr std::string_view plainly(send_result r) noexcept {
    switch (r) {
        case send_result::refused: return "rejected the message";
        case send_result::again: return "failed";
        case send_result::uncertain: return "may or may not have received the message";
        default: return {};
    }
}

}  // namespace mqb::core
