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

// Reads the encoding of the byte order mark, or else UTF-8. Reports an error about `to.file()` and returns nothing if that fails.
[[nodiscard]] std::optional<std::string> decode_file(std::string_view bytes, findings& to);
// The same, followed by normalize_lines.
[[nodiscard]] std::optional<std::string> decode_text(std::string_view bytes, findings& to);

}  // namespace mqb::config
