// Converts the bytes of a route file or a .env file to UTF-8 with LF line endings.
#pragma once

#include "host/config/finding.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace mqb::config {

inline constexpr std::string_view no_break_space = "\xc2\xa0";

// The line and column of a byte in text with LF line endings.
[[nodiscard]] position position_of(std::string_view text, std::size_t byte);

// Replaces CR and CRLF with LF and removes byte order marks at the start of a line, which concatenated files have.
[[nodiscard]] std::string normalize_lines(std::string_view text);

// The offset of the first byte that is not part of a UTF-8 sequence, or npos.
[[nodiscard]] std::size_t find_invalid_utf8(std::string_view text);

// Accepts UTF-8, UTF-16 and UTF-32, and Windows-1252 with a warning. Reports an error about `to.file()` and returns nothing otherwise.
[[nodiscard]] std::optional<std::string> decode_text(std::string bytes, findings& to);

}  // namespace mqb::config
