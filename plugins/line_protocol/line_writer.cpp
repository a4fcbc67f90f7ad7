#include "line_writer.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/decimal.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::line_protocol {

namespace {

// What is being written, for errors.
struct line_part {
    std::string_view kind;
    std::string_view name;

    sdk::failure error(std::string_view problem) const { return sdk::rejected("the ", kind, ' ', sdk::broker::quoted(name), ' ', problem); }
};

// A backslash has no escape outside a string field, so it must not precede a character that it would escape.
void append_unquoted(std::string& line, std::string_view text, bool escapes_equals, const line_part& part) {
    if (text.empty()) throw part.error("has an empty name");
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char byte = text[i];
        if (static_cast<unsigned char>(byte) < ' ')
            throw part.error("has a line break or control character, which line protocol cannot escape");
        if (byte == '\\' && (i + 1 == text.size() || std::string_view(", =\"").find(text[i + 1]) != std::string_view::npos))
            throw part.error("has a backslash at its end or before a special character, which line protocol cannot escape");
        if (byte == ',' || byte == ' ' || (byte == '=' && escapes_equals)) line += '\\';
        line += byte;
    }
}

void append_key(std::string& line, const line_part& part) {
    if (part.name == "time") throw part.error("has a name that InfluxDB reserves; rename it");
    append_unquoted(line, part.name, true, part);
    line += '=';
}

std::string_view scalar_text(const sdk::json_value& value) noexcept {
    if (value.is(sdk::json_kind::boolean)) return value.boolean ? "true" : "false";
    return value.text;
}

void append_quoted(std::string& line, std::string_view text, newline_rule newlines, const line_part& field) {
    line += '"';
    for (const char byte : text) {
        const bool is_line_break = byte == '\n' || byte == '\r';
        if (is_line_break && newlines == newline_rule::fail) throw field.error("has a line break; set `newlines` to `keep` or `escape`");
        if (is_line_break && newlines == newline_rule::escape) {
            line += byte == '\n' ? "\\n" : "\\r";
            continue;
        }
        if (byte == '"' || byte == '\\') line += '\\';
        line += byte;
    }
    line += '"';
}

void append_float(std::string& line, std::string_view text, const line_part& field) {
    constexpr std::size_t always_exact_digits = 15;
    double number = 0;
    if (!base::is_json_number(text) || std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc())
        throw field.error("is not a 64-bit float");
    if (text.size() > always_exact_digits && is_integer_literal(text)) {
        std::array<char, 320> digits{};
        char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), number, std::chars_format::fixed, 0).ptr;
        if (std::string_view(digits.data(), end) != text) throw field.error("would lose digits as a float; set its type in `types`");
    }
    line += text;
}

template <class Integer>
void append_integer(std::string& line, std::string_view text, const line_part& field) {
    const std::size_t point = text.find('.');
    if (point != std::string_view::npos && text.find_last_not_of('0') == point) text = text.substr(0, point);
    const auto number = sdk::broker::number_in<Integer>(text);
    if (!number)
        throw field.error(sdk::join("is not ", std::is_signed_v<Integer> ? "a signed" : "an unsigned", " 64-bit integer; see `types`"));
    line += sdk::join(*number, std::is_signed_v<Integer> ? 'i' : 'u');
}

}  // namespace

void append_measurement(std::string& line, std::string_view measurement) {
    const line_part part{"measurement", measurement};
    if (measurement.starts_with('#')) throw part.error("starts with #, which would make the line a comment");
    if (base::has_byte_order_mark(measurement)) throw part.error("starts with a byte order mark");
    append_unquoted(line, measurement, false, part);
}

void append_tag(std::string& line, std::string_view key, const sdk::json_value& value) {
    const line_part tag{"tag", key};
    const std::string_view text = scalar_text(value);
    if (text.empty()) return;
    line += ',';
    append_key(line, tag);
    append_unquoted(line, text, true, tag);
}

void append_field(std::string& line, std::string_view key, const sdk::json_value& value, field_type type, newline_rule newlines) {
    const line_part field{"field", key};
    const std::string_view text = scalar_text(value);
    append_key(line, field);
    switch (type) {
        case field_type::floating: return append_float(line, text, field);
        case field_type::integer: return append_integer<std::int64_t>(line, text, field);
        case field_type::unsigned_integer: return append_integer<std::uint64_t>(line, text, field);
        case field_type::string: return append_quoted(line, text, newlines, field);
        case field_type::boolean:
            if (text != "true" && text != "false") throw field.error("is not true or false");
            line += text;
    }
}

}  // namespace mqb::line_protocol
