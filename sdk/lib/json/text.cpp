#include "json/text.hpp"

#include <mqb/base/chunk16.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/sdk/json.hpp>

#include <algorithm>

namespace mqb::json {

namespace {

using base::chunk16;
using base::chunk_set;
using base::first_of;

void append_code_unit(std::string& output, unsigned unit) { base::append_hex_number(output += "\\u", unit, 4, base::letter_case::upper); }

}  // namespace

void begin_member(std::string& output, std::string_view name) {
    begin_element(output);
    sdk::append_json_text(output, name);
    output += ':';
}

std::string string_of(std::string_view text) {
    std::string output;
    sdk::append_json_text(output, text);
    return output;
}

void append_jackson_string(std::string& output, std::string_view text) {
    constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
    constexpr std::string_view letters = "\"\\bfnrt";
    const auto byte = [text](std::size_t i) -> unsigned { return static_cast<unsigned char>(text[i]); };
    output += '"';
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (std::string_view rest = text.substr(i); base::utf8_character(rest) == 4) {
            const char32_t code = base::take_code_point(rest);
            append_code_unit(output, base::high_surrogate(code));
            append_code_unit(output, base::low_surrogate(code));
            i += 3;
        } else if (byte(i) >= ' ' && text[i] != '"' && text[i] != '\\') {
            output += text[i];
        } else if (const std::size_t index = escaped.find(text[i]); index != std::string_view::npos) {
            output += '\\';
            output += letters[index];
        } else {
            append_code_unit(output, byte(i));
        }
    }
    output += '"';
}

std::string unquoted(std::string_view value) {
    std::string text(value);
    if (!value.starts_with('"')) return text;
    const char* const end = put_unescaped(text.data(), value.substr(1, value.size() - 2));
    text.resize(static_cast<std::size_t>(end - text.data()));
    return text;
}

void append_on_one_line(std::string& output, std::string_view value) {
    if (value.find('\n') == value.npos && value.find('\r') == value.npos) {
        output += value;
        return;
    }
    std::ranges::copy_if(value, std::back_inserter(output), [](char byte) { return byte != '\n' && byte != '\r'; });
}

std::string compact(std::string_view value) {
    std::string text(value.size(), '\0');
    text.resize(static_cast<std::size_t>(put_compact(text.data(), value) - text.data()));
    return text;
}

char* put_compact(char* to, std::string_view value) noexcept {
    const char* const end = value.data() + value.size();
    for (const char* at = value.data(); at < end;) {
        if (*at == '"') {
            const char* const behind = end_of_string(at, end);
            to = std::copy(std::exchange(at, behind), behind, to);
        } else if (const char byte = *at++; byte != ' ' && byte != '\n' && byte != '\r' && byte != '\t') {
            *to++ = byte;
        }
    }
    return to;
}

const char* end_of_string(const char* at, const char* end) noexcept {
    ++at;
    for (;;) {
        if (end - at >= 16) {
            const chunk16 bytes = chunk16::load(at);
            const chunk_set found = (bytes.equal(chunk16::filled('"')) | bytes.equal(chunk16::filled('\\'))).high();
            at += found != 0 ? first_of(found) : 16;
            if (found == 0) continue;
        }
        if (*at == '"') break;
        at += *at == '\\' ? 2 : 1;
    }
    return at + 1;
}

}  // namespace mqb::json
