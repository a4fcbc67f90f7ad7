#include "json_delimiter.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

#include <string>

namespace mqb::formats {
namespace {

void append_escape(text_buffer& to, unsigned unit) {
    using base::hex_digit;
    const char escape[] = {'\\', 'u', hex_digit(unit >> 12), hex_digit(unit >> 8), hex_digit(unit >> 4), hex_digit(unit)};
    to.append(std::string_view(escape, sizeof escape));
}

// One character of valid UTF-8 as one escape, or as two halves.
void append_escaped(text_buffer& to, std::string_view character) {
    const char32_t code = base::take_code_point(character);
    if (code < 0x10000) return append_escape(to, code);
    append_escape(to, base::high_surrogate(code));
    append_escape(to, base::low_surrogate(code));
}

}  // namespace

bool is_json_syntax(char delimiter) noexcept {
    const char letter = static_cast<char>(delimiter | 0x20);
    return (letter >= 'a' && letter <= 'z') || (delimiter >= '0' && delimiter <= '9') ||
           std::string_view("{}[]:,\"\\+-._").find(delimiter) != std::string_view::npos;
}

void free_of_delimiter(text_buffer& buffer, std::size_t begin, char delimiter) {
    const std::string_view written = buffer.from(begin);
    const auto holds = [written](char byte) { return written.find(byte) != std::string_view::npos; };
    if (!holds('\n') && !holds('\r') && (delimiter == '\n' || !holds(delimiter))) return;

    const std::string text(written);
    buffer.cut(begin);
    bool inside = false;
    for (std::size_t at = 0; at < text.size();) {
        const char c = text[at];
        if (!inside) {
            if (c == '"') inside = true;
            if (c != '\n' && c != '\r' && c != delimiter) buffer.append(c);
            ++at;
        } else if (c == '\\') {
            if (text[at + 1] == delimiter) {
                append_escaped(buffer, std::string_view(text).substr(at + 1, 1));
            } else {
                buffer.append(std::string_view(text).substr(at, 2));
            }
            at += 2;
        } else {
            const auto character = std::string_view(text).substr(at, base::first_utf8_sequence(std::string_view(text).substr(at)).size);
            if (character.find(delimiter) != std::string_view::npos) {
                append_escaped(buffer, character);
            } else {
                buffer.append(character);
            }
            if (c == '"') inside = false;
            at += character.size();
        }
    }
}

}  // namespace mqb::formats
