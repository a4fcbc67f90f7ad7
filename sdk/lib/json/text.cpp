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

unsigned hex_value(const char* four) noexcept {
    unsigned value = 0;
    for (int i = 0; i < 4; ++i) {
        const char c = four[i];
        value = value * 16 + static_cast<unsigned>(c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10);
    }
    return value;
}

char* put_utf8(char* to, unsigned code) noexcept {
    const auto byte = [&to](unsigned value) { *to++ = static_cast<char>(value); };
    if (code < 0x80) {
        byte(code);
    } else if (code < 0x800) {
        byte(0xc0 | code >> 6);
        byte(0x80 | (code & 0x3f));
    } else if (code < 0x10000) {
        byte(0xe0 | code >> 12);
        byte(0x80 | (code >> 6 & 0x3f));
        byte(0x80 | (code & 0x3f));
    } else {
        byte(0xf0 | code >> 18);
        byte(0x80 | (code >> 12 & 0x3f));
        byte(0x80 | (code >> 6 & 0x3f));
        byte(0x80 | (code & 0x3f));
    }
    return to;
}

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
        if (byte(i) >= 0xf0 && i + 3 < text.size()) {
            const unsigned code = (byte(i) & 7) << 18 | (byte(i + 1) & 63) << 12 | (byte(i + 2) & 63) << 6 | (byte(i + 3) & 63);
            append_code_unit(output, 0xd800 + ((code - 0x10000) >> 10));
            append_code_unit(output, 0xdc00 + (code & 0x3ff));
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

char* put_unescaped(char* to, std::string_view inside) noexcept {
    const char* from = inside.data();
    const char* const end = from + inside.size();
    while (from < end) {
        // What is written is never longer than what was read, so that a whole chunk of input has room in the output.
        if (end - from >= 16) {
            const chunk16 bytes = chunk16::load(from);
            bytes.store(to);
            const chunk_set found = bytes.equal(chunk16::filled('\\')).high();
            const std::ptrdiff_t plain = found != 0 ? first_of(found) : 16;
            from += plain;
            to += plain;
            if (found == 0) continue;
        }
        if (*from != '\\') {
            *to++ = *from++;
            continue;
        }
        const char meant = from[1];
        from += 2;
        switch (meant) {
            case 'n': *to++ = '\n'; break;
            case 'r': *to++ = '\r'; break;
            case 't': *to++ = '\t'; break;
            case 'b': *to++ = '\b'; break;
            case 'f': *to++ = '\f'; break;
            case 'u': {
                unsigned code = hex_value(from);
                from += 4;
                if (code >= 0xd800 && code < 0xdc00) {  // a valid text has the other half right behind
                    code = 0x10000 + ((code - 0xd800) << 10) + (hex_value(from + 2) - 0xdc00);
                    from += 6;
                }
                to = put_utf8(to, code);
                break;
            }
            default: *to++ = meant; break;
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
