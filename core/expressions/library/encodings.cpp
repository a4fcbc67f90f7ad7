// Functions that convert between bytes and text: base64, hex and character sets.
#include "core/expressions/json_text.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/encoding_converter.hpp>

#include <strings.h>

#include <algorithm>

namespace mqb::core::expressions::text_library {

namespace {

constexpr std::string_view decoded_types[] = {"string", "bytes"};

value decoded_value(const call& c, std::string_view bytes) {
    if (decoded_types[read_choice(c, 1, decoded_types)] == "bytes") return value::of(bytes, kind::bytes);
    if (!base::is_utf8(bytes)) reject(c, 0, "does not decode to UTF-8 text; for binary data, pass \"bytes\" as the second argument");
    return value::of(bytes);
}

// Accepts the alphabet for URLs too.
std::optional<std::uint8_t> sextet_of(char digit) noexcept {
    return base::base64_digit_value(digit == '-' ? '+' : digit == '_' ? '/' : digit);
}

value decode_base64_text(const call& c) {
    const std::string_view text = read_bytes(c, 0);
    text_builder out{c, text.size() / 4 * 3 + 2};
    std::uint32_t bits = 0;
    std::size_t bit_count = 0;
    std::size_t padding = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\n' || text[at] == '\r') continue;
        if (text[at] == '=') {
            ++padding;
            continue;
        }
        const std::optional<std::uint8_t> sextet = sextet_of(text[at]);
        if (!sextet || padding != 0) reject_syntax(c, "base64", "unexpected character", at);
        bits = bits << 6 | *sextet;
        bit_count += 6;
        if (bit_count < 8) continue;
        bit_count -= 8;
        out.push(static_cast<char>(bits >> bit_count));
    }
    // Each "=" stands for two unused bits. Without padding, unused bits that are set show that the text was cut.
    const bool is_complete = padding != 0 ? padding * 2 == bit_count : (bits & ((1u << bit_count) - 1)) == 0;
    if (bit_count == 6 || !is_complete) reject(c, 0, "is not valid base64: it is cut short or wrongly padded");
    return decoded_value(c, out.view());
}

value encode_hex_text(const call& c) {
    if (c[0].is_number()) reject(c, 0, "is a number; use formatInt(x, 16)");
    return hex_value(c, read_bytes(c, 0));
}

value decode_hex_text(const call& c) {
    std::string_view rest = read_bytes(c, 0);
    const std::string_view digits = take_digits(rest, 16);
    if (!rest.empty()) reject_syntax(c, "hex", "unexpected character", digits.size());
    if (digits.size() % 2 != 0) reject(c, 0, "is not valid hex: the number of digits is odd");
    text_builder out{c, digits.size() / 2};
    for (std::size_t at = 0; at < digits.size(); at += 2)
        out.push(static_cast<char>(digit_value(digits[at]) << 4 | digit_value(digits[at + 1])));
    return decoded_value(c, out.view());
}

// A converter has state, so each call opens its own. The one that the program holds keeps the C library's module loaded.
prepared_data prepare_charset(const call_site& site) {
    const std::string_view name = site.literal_text(1).value_or("");
    if (!base::encoding_converter::is_plain_name(name)) site.fail(1, "the character set must be a string literal such as \"ISO-8859-1\"");
    auto converter = base::encoding_converter::open(name, "UTF-8");
    if (!converter) site.fail(1, "unknown character set; \"iconv -l\" lists the names");
    return std::make_shared<base::encoding_converter>(std::move(*converter));
}

bool is_shift_jis(const std::string& name) {
    constexpr const char* aliases[] = {"SHIFT_JIS", "SHIFT-JIS", "SJIS", "MS_KANJI", "CSSHIFTJIS"};
    return std::ranges::any_of(aliases, [&](const char* alias) { return ::strcasecmp(alias, name.c_str()) == 0; });
}

// iconv reads the Shift JIS bytes 5C and 7E as a yen sign and an overline. Most other software reads them as ASCII.
value restore_ascii(const call& c, std::string_view text) {
    text_builder out{c, text.size()};
    for (std::size_t at = 0; at < text.size();) {
        char32_t character = next_character(text, at);
        if (character == U'¥') character = '\\';
        if (character == U'‾') character = '~';
        out.append_character(character);
    }
    return out.finish();
}

value convert_charset(const call& c, std::string_view input, bool is_decoding) {
    const std::string name{read_text(c, 1)};
    c.by.spend(c.at, 32);
    auto converter = is_decoding ? base::encoding_converter::open(name, "UTF-8") : base::encoding_converter::open("UTF-8", name);
    if (!converter) reject(c, 1, "cannot be loaded");
    text_builder out{c, input.size()};
    std::string_view rest = input;
    std::string piece;
    for (auto status = base::conversion_status::output_full; status != base::conversion_status::complete;) {
        piece.clear();
        status = converter->append_piece(rest, piece);
        if (status == base::conversion_status::invalid || status == base::conversion_status::incomplete)
            reject_syntax(c, name, "unconvertible character", input.size() - rest.size());
        if (status == base::conversion_status::complete) converter->finish(piece);
        out.append(piece);
    }
    if (!is_decoding) return value::of(out.view(), kind::bytes);
    if (!base::is_utf8(out.view())) reject(c, 0, "has a character outside Unicode");
    return is_shift_jis(name) ? restore_ascii(c, out.view()) : out.finish();
}

// iconv replaces some characters with similar ones and does not report it, so the result is read back.
value encode_charset(const call& c) {
    const std::string_view text = read_text(c, 0);
    const value bytes = convert_charset(c, text, false);
    const std::string_view decoded = convert_charset(c, bytes.view(), true).view();
    if (decoded == text) return bytes;
    const auto offset = static_cast<std::size_t>(std::ranges::mismatch(text, decoded).in1 - text.begin());
    reject_syntax(c, read_text(c, 1), "unconvertible character", offset);
}

constexpr function encoding_table[] = {
    {"base64", 1, 1, false, true, [](const call& c) { return base64_value(c, read_bytes_or_scalar(c, 0), false); }},
    {"base64Url", 1, 1, false, true, [](const call& c) { return base64_value(c, read_bytes_or_scalar(c, 0), true); }},
    {"decodeBase64", 1, 2, false, true, &decode_base64_text, &prepare_choice<1, decoded_types>},
    {"decodeBase64Url", 1, 2, false, true, &decode_base64_text, &prepare_choice<1, decoded_types>},
    {"hex", 1, 1, false, true, &encode_hex_text},
    {"decodeHex", 1, 2, false, true, &decode_hex_text, &prepare_choice<1, decoded_types>},
    {"encodeText", 2, 2, false, true, &encode_charset, &prepare_charset},
    {"decodeText", 2, 2, false, true, [](const call& c) { return convert_charset(c, read_bytes(c, 0), true); }, &prepare_charset},
};

}  // namespace

std::span<const function> encoding_functions() noexcept { return encoding_table; }

}  // namespace mqb::core::expressions::text_library
