#include "host/state/utf8.hpp"

#include "core/text/utf8.hpp"

namespace mqb::state {

namespace {

// The length of the character at `at`; 0 if there is none: cut, overlong, a surrogate or above U+10FFFF.
std::size_t character(std::string_view text, std::size_t at) noexcept {
    const auto [size, is_valid] = core::first_utf8_sequence(text.substr(at));
    return is_valid ? size : 0;
}

}  // namespace

bool is_utf8(std::string_view text) noexcept {
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t size = character(text, at);
        if (size == 0) return false;
        at += size;
    }
    return true;
}

std::string storable_text(std::string_view text, std::size_t longest) {
    constexpr std::string_view replacement = "\xef\xbf\xbd";
    constexpr std::string_view cut = " [cut]";
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t size = text[at] == '\0' ? 0 : character(text, at);
        const std::string_view next = size == 0 ? replacement : text.substr(at, size);
        if (out.size() + next.size() > longest) return out.append(cut);
        out += next;
        at += size == 0 ? 1 : size;
    }
    return out;
}

}  // namespace mqb::state
