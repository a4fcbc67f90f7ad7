// Escapes the characters with which a text could control a terminal or disguise a line.
#pragma once

#include <mqb/base/chunk_search.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

#include <array>
#include <optional>
#include <string>

namespace mqb::core {

enum class escape_style {
    line,   // `\n`, `\r`, `\t`, `\xNN` or `\uNNNN`; also for bytes that are not UTF-8
    lines,  // the same, but line feeds and tabs stay
    json,   // for serialized JSON, which keeps its value
};

// The code of a control character, a line separator or an override of the writing direction. `character` must be valid UTF-8.
[[nodiscard]] inline std::optional<unsigned> control_code(std::string_view character) noexcept {
    unsigned code = static_cast<unsigned char>(character.front());
    if (character.size() > 1) code &= 0x7fU >> character.size();
    for (const char byte : character.substr(1)) code = code << 6 | (static_cast<unsigned char>(byte) & 0x3fU);
    const bool is_control = code < 0x20 || (code >= 0x7f && code < 0xa0);
    const bool is_layout = (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
    if (is_control || is_layout) return code;
    return std::nullopt;
}

[[nodiscard]] inline std::string control_escape(unsigned code, escape_style style) {
    const std::array bytes{static_cast<char>(code >> 8), static_cast<char>(code)};
    const bool is_spacing = code == '\n' || code == '\t';
    const bool stays = style == escape_style::json ? code < 0x20 : style == escape_style::lines && is_spacing;
    if (stays) return {bytes.back()};
    if (code == '\n') return "\\n";
    if (code == '\r') return "\\r";
    if (code == '\t') return "\\t";
    const bool is_wide = style == escape_style::json || code > 0xff;
    std::string escape = is_wide ? "\\u" : "\\x";
    base::append_hex(escape, std::string_view{bytes.data(), bytes.size()}.substr(is_wide ? 0 : 1));
    return escape;
}

// Stops at `max_bytes`, after a whole character or escape, and then adds "…".
[[nodiscard]] inline std::string escaped_controls(std::string_view text, escape_style style = escape_style::line,
                                                  std::size_t max_bytes = std::string::npos) {
    const auto is_not_printable_ascii = [](base::chunk16 bytes) { return bytes.control() | bytes.at_least('\x7f'); };
    std::string shown;
    while (!text.empty() && shown.size() < max_bytes) {
        if (const std::size_t plain = base::unmarked_prefix(text.substr(0, max_bytes - shown.size()), is_not_printable_ascii)) {
            shown += text.substr(0, plain);
            text.remove_prefix(plain);
            continue;
        }
        const base::utf8_sequence next = base::first_utf8_sequence(text);
        const std::string_view character = text.substr(0, next.is_valid ? next.size : 1);
        text.remove_prefix(character.size());
        if (!next.is_valid)
            shown += control_escape(static_cast<unsigned char>(character.front()), style);
        else if (const auto code = control_code(character))
            shown += control_escape(*code, style);
        else
            shown += character;
    }
    if (!text.empty()) shown += "…";
    return shown;
}

}  // namespace mqb::core
