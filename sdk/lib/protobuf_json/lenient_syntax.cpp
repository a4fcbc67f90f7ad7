#include "protobuf_json/lenient_syntax.hpp"

#include <mqb/base/hex.hpp>

#include <algorithm>

namespace mqb::protobuf_json {

namespace {

char take_character(std::string_view& text) {
    const char character = text.front();
    text.remove_prefix(1);
    return character;
}

void skip_white_space(std::string_view& text) { text.remove_prefix(std::min(text.find_first_not_of(" \t\n\v\f\r"), text.size())); }

void append_string_character(std::string& json, char character) {
    const auto byte = static_cast<unsigned char>(character);
    if (byte >= ' ' && byte != '"' && byte != '\\')
        json += character;
    else
        base::append_hex_number(json += "\\u", byte, 4);
}

void copy_quoted_string(std::string_view& text, std::string& json) {
    constexpr std::string_view standard_escapes = "bfnrtu";
    const char quote = take_character(text);
    json += '"';
    while (!text.empty()) {
        const char character = take_character(text);
        if (character == quote) break;
        if (character != '\\' || text.empty()) {
            append_string_character(json, character);
            continue;
        }
        const char escaped = take_character(text);
        if (standard_escapes.find(escaped) == std::string_view::npos)
            append_string_character(json, escaped == 'v' ? '\v' : escaped);
        else
            json += {'\\', escaped};
    }
    json += '"';
}

// Removes leading zeros, and puts a digit on each side of the point.
void append_standard_number(std::string& json, std::string_view number) {
    if (number.starts_with('-')) json += take_character(number);
    const auto starts_with_digit = [&] { return number.find_first_of("0123456789") == 0; };
    while (number.starts_with('0')) number.remove_prefix(1);
    if (!starts_with_digit()) json += '0';
    while (starts_with_digit()) json += take_character(number);
    if (number.starts_with('.')) {
        json += take_character(number);
        if (!starts_with_digit()) json += '0';
    }
    json += number;
}

void copy_bare_word(std::string_view& text, std::string& json) {
    const std::string_view word = text.substr(0, text.find_first_of(" \t\n\v\f\r,:]}", 1));
    text.remove_prefix(word.size());
    skip_white_space(text);
    if (text.starts_with(':'))
        json.append(1, '"').append(word).append(1, '"');
    else if (word == "true" || word == "false" || word == "null")
        json += word;
    else
        append_standard_number(json, word);
}

}  // namespace

std::string with_standard_syntax(std::string_view text) {
    std::string json;
    for (skip_white_space(text); !text.empty(); skip_white_space(text)) {
        switch (text.front()) {
            case '"':
            case '\'': copy_quoted_string(text, json); break;
            case ']':
            case '}':
                if (json.ends_with(',')) json.pop_back();
                [[fallthrough]];
            case '[':
            case '{':
            case ',':
            case ':': json += take_character(text); break;
            default: copy_bare_word(text, json);
        }
    }
    return json;
}

}  // namespace mqb::protobuf_json
