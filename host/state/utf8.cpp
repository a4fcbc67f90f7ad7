#include "host/state/utf8.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::state {

std::string storable_text(std::string_view text, std::size_t longest) {
    constexpr std::string_view replacement = "\xef\xbf\xbd";
    constexpr std::string_view cut = " [cut]";
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
        const base::utf8_sequence sequence = base::first_utf8_sequence(text.substr(at));
        const std::size_t size = sequence.is_valid && text[at] != '\0' ? sequence.size : 0;
        const std::string_view next = size == 0 ? replacement : text.substr(at, size);
        if (out.size() + next.size() > longest) return out.append(cut);
        out += next;
        at += size == 0 ? 1 : size;
    }
    return out;
}

}  // namespace mqb::state
