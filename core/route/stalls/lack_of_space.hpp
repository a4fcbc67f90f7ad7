// Recognises a full disk or store by its error, for the stall report.
//
// The error may have crossed a library, a server, the plugin interface and several steps, and only its text survives all of them. The
// phrases are those of the C library (ENOSPC, EDQUOT), of SQLite and of database servers. No message is lost if one is missed.
#pragma once

#include "core/text/quotations.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace mqb::core {

inline constexpr std::string_view space_remedy =
    "free some space or raise the limit that the error names; the route then continues by itself";

[[nodiscard]] inline bool reports_lack_of_space(std::string_view error) {
    constexpr std::array<std::string_view, 6> phrases{
        "No space left on device", "Disk quota exceeded", " is full", "has no space", "not enough space", "reached dead_letters.max_bytes"};
    const std::string text = hide_quotations(error);  // the payload may have the same words
    return std::ranges::any_of(phrases, [&](std::string_view phrase) { return text.contains(phrase); });
}

}  // namespace mqb::core
