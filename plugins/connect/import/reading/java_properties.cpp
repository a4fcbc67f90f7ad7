// Reads the format of java.util.Properties.
#include <algorithm>
#include <charconv>

#include <boost/locale/encoding_utf.hpp>

#include "definition.hpp"

namespace mqb::connect_import {
namespace {

std::string_view skip_blanks(std::string_view text) { return text.substr(std::min(text.find_first_not_of(" \t\f"), text.size())); }

std::string_view next_line(std::string_view& text) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return skip_blanks(line);
}

bool is_continued(std::string_view line) {
    const auto backslashes = line.size() - (line.find_last_not_of('\\') + 1);
    return backslashes % 2 == 1;
}

std::size_t key_length(std::string_view line) {
    constexpr std::string_view terminators = "=: \t\f";
    std::size_t length = 0;
    while (length < line.size() && terminators.find(line[length]) == std::string_view::npos) length += line[length] == '\\' ? 2U : 1U;
    return std::min(length, line.size());
}

std::u16string units_of(std::string_view text) { return boost::locale::conv::utf_to_utf<char16_t>(text.data(), text.data() + text.size()); }

char16_t hexadecimal_unit(const std::string& place, std::u16string_view units) {
    const auto digits = utf8_of(place, units);
    std::uint16_t unit = 0;
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16);
    if (parsed.ptr - digits.data() != 4) throw bad_file(place + R"(: \u needs four hexadecimal digits; write a backslash as \\)");
    return unit;
}

std::string unescape(const std::string& place, std::u16string_view units) {
    std::u16string result;
    for (std::size_t index = 0; index < units.size(); ++index) {
        if (units[index] != '\\' || index + 1 == units.size()) {
            result += units[index];
            continue;
        }
        switch (units[++index]) {
            case 't': result += u'\t'; break;
            case 'n': result += u'\n'; break;
            case 'r': result += u'\r'; break;
            case 'f': result += u'\f'; break;
            case 'u':
                result += hexadecimal_unit(place, units.substr(index + 1, 4));
                index += 4;
                break;
            default: result += units[index];
        }
    }
    return utf8_of(place, result);
}

void add_property(definition& result, const std::string& place, std::string_view line, bool was_latin1) {
    const auto length = key_length(line);
    const auto key = unescape(place, units_of(line.substr(0, length)));
    auto value = skip_blanks(line.substr(length));
    if (value.starts_with('=') || value.starts_with(':')) value = skip_blanks(value.substr(1));
    result.set(key, unescape(place, units_of(value)));
    result.entries[key].place = place;
    const bool is_ascii = std::ranges::all_of(value, [](unsigned char byte) { return byte < 0x80; });
    if (!is_ascii && was_latin1) result.notes.push_back(key + " was read as ISO 8859-1, as Connect reads a properties file.");
}

}  // namespace

definition read_java_properties(const std::string& file, std::string_view text, bool was_latin1) {
    definition result(file);
    for (std::size_t number = 1; !text.empty(); ++number) {
        auto part = next_line(text);
        if (part.empty() || part.starts_with('#') || part.starts_with('!')) continue;
        const auto place = file + ":" + std::to_string(number);
        std::string line;
        for (; is_continued(part); ++number) {
            line += part.substr(0, part.size() - 1);
            part = next_line(text);
        }
        line += part;
        if (!line.empty()) add_property(result, place, line, was_latin1);
    }
    return result;
}

}  // namespace mqb::connect_import
