// String functions that the readers and translators share.
#include "text.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>

#include <algorithm>
#include <cctype>

namespace mqb::connect_import {

std::string trim(std::string_view text) { return std::string(base::trim(text, " \t\r\n\f")); }

std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    for (std::size_t start = 0; start < text.size();) {
        const auto end = std::min(text.find(separator, start), text.size());
        auto part = trim(text.substr(start, end - start));
        if (!part.empty()) parts.push_back(std::move(part));
        start = end + 1;
    }
    return parts;
}

std::string join(const std::vector<std::string>& parts, std::string_view separator) {
    std::string result;
    for (const auto& part : parts) {
        if (&part != parts.data()) result += separator;
        result += part;
    }
    return result;
}

std::string replace_all(std::string_view text, std::string_view from, std::string_view to) {
    if (from.empty()) return std::string(text);
    std::string result;
    for (auto position = text.find(from); position != std::string_view::npos; position = text.find(from)) {
        result.append(text.substr(0, position)).append(to);
        text.remove_prefix(position + from.size());
    }
    return result.append(text);
}

bool is_any(std::string_view text, names candidates) { return std::ranges::find(candidates, text) != candidates.end(); }

bool matches(std::string_view text, std::string_view pattern) {
    const auto star = pattern.find('*');
    if (star == std::string_view::npos) return text == pattern;
    return text.starts_with(pattern.substr(0, star)) && text.substr(star).ends_with(pattern.substr(star + 1));
}

std::string simple_name(std::string_view class_name) { return std::string(class_name.substr(class_name.rfind('.') + 1)); }

std::string literal(std::string_view text) {
    constexpr std::string_view variable_characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    std::string result;
    for (std::size_t index = 0; index < text.size(); ++index) {
        result += text[index];
        if (text[index] != '$' || index + 1 == text.size()) continue;
        const auto end = text.find_first_not_of(variable_characters, index + 2);
        const bool is_variable = text[index + 1] == '{' && end < text.size() && text[end] == '}';
        if (!is_variable) result += '$';
    }
    return result;
}

std::string printable(std::string_view text) {
    std::string result;
    for (const char character : text) {
        const auto byte = static_cast<unsigned char>(character);
        if (byte == '\n')
            result += "\\n";
        else if (byte < 0x20 || byte == 0x7f)
            result += {'\\', 'x', base::hex_digit(byte / 16U), base::hex_digit(byte)};
        else
            result += character;
    }
    return result;
}

}  // namespace mqb::connect_import
