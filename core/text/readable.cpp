#include "core/text/readable.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::core {

namespace {

constexpr std::string_view replacement = "\xEF\xBF\xBD";

bool is_control(std::string_view character) {
    const auto first = static_cast<unsigned char>(character[0]);
    if (character.size() == 2) return first == 0xC2 && static_cast<unsigned char>(character[1]) < 0xA0;
    return character.size() == 1 && character[0] != '\t' && (first < 0x20 || first == 0x7F);
}

}  // namespace

std::string readable(std::string_view t) {
    std::string out;
    out.reserve(t.size());
    while (!t.empty()) {
        const auto [size, is_valid] = base::first_utf8_sequence(t);
        const std::string_view character = t.substr(0, is_valid ? size : 1);
        t.remove_prefix(character.size());
        const std::string_view shown = !is_valid ? replacement : is_control(character) ? std::string_view{" "} : character;
        out += shown;
    }
    return out;
}

}  // namespace mqb::core
