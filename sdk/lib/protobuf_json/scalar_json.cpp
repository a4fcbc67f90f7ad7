// The digits and escapes are those of libprotobuf 3.21, so that a payload has the same bytes with every version.
#include "protobuf_json/scalar_json.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/json_string.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/base64.hpp>

#include <google/protobuf/util/time_util.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>

namespace mqb::protobuf_json {

namespace {

using field_type = pb::FieldDescriptor;
using time_limits = pb::util::TimeUtil;

constexpr std::int64_t nanos_per_second = 1'000'000'000;

// Controls, formatting characters, and the brackets of HTML.
bool needs_escape(char32_t code) noexcept {
    if (code < 0x7f) return code < 0x20 || code == '"' || code == '\\' || code == '<' || code == '>';
    constexpr std::pair<char32_t, char32_t> ranges[] = {{0x7f, 0x9f},       {0xad, 0xad},       {0x600, 0x603},    {0x6dd, 0x6dd},
                                                        {0x70f, 0x70f},     {0x17b4, 0x17b5},   {0x200b, 0x200f},  {0x2028, 0x202e},
                                                        {0x2060, 0x2064},   {0x206a, 0x206f},   {0xfeff, 0xfeff},  {0xfff9, 0xfffb},
                                                        {0x1d173, 0x1d17a}, {0xe0001, 0xe0001}, {0xe0020, 0xe007f}};
    return std::ranges::any_of(ranges, [&](const auto& range) { return code >= range.first && code <= range.second; });
}

void append_utf16_escape(std::string& json, char32_t unit) {
    json += "\\u";
    base::append_hex_number(json, unit, 4);
}

void append_escape(std::string& json, char32_t code) {
    constexpr std::u32string_view short_codes = U"\"\\\b\t\n\f\r";
    constexpr std::string_view short_names = "\"\\btnfr";
    if (const std::size_t index = short_codes.find(code); index != std::u32string_view::npos) {
        json += '\\';
        json += short_names[index];
    } else if (code < 0x10000) {
        append_utf16_escape(json, code);
    } else {
        append_utf16_escape(json, base::high_surrogate(code));
        append_utf16_escape(json, base::low_surrogate(code));
    }
}

template <class Integer>
void append_integer(std::string& json, Integer number, json_style style = {}) {
    const bool is_quoted = sizeof(Integer) == 8 && !style.int64_numbers;
    std::array<char, 20> digits{};
    if (is_quoted) json += '"';
    json += std::string_view(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
    if (is_quoted) json += '"';
}

// The digits that the type always holds, or those that identify any value if these are too few.
template <class Real>
void append_real(std::string& json, Real number) {
    using limits = std::numeric_limits<Real>;
    if (std::isnan(number)) return append_string(json, "NaN");
    if (std::isinf(number)) return append_string(json, number > 0 ? "Infinity" : "-Infinity");
    std::array<char, 32> text{};
    char* end = std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::general, limits::digits10).ptr;
    Real restored = 0;
    std::from_chars(text.data(), end, restored);
    const bool is_tiny_float = std::is_same_v<Real, float> && std::fpclassify(number) == FP_SUBNORMAL;
    if (restored != number || is_tiny_float)
        end = std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::general, limits::max_digits10).ptr;
    json.append(text.data(), end);
}

void append_bytes(std::string& json, std::string_view bytes) {
    json += '"';
    sdk::append_base64(json, bytes);
    json += '"';
}

void append_enum(std::string& json, const pb::EnumDescriptor& type, std::int32_t number) {
    const pb::EnumValueDescriptor* const value = type.FindValueByNumber(number);
    if (type.full_name() == "google.protobuf.NullValue")
        json += "null";
    else if (value)
        append_string(json, value->name());
    else
        append_integer(json, number);
}

std::uint64_t without_zigzag(std::uint64_t bits) noexcept { return (bits >> 1) ^ (0 - (bits & 1)); }

// With 0, 3, 6 or 9 digits.
void append_nanos(std::string& json, std::int64_t nanos) {
    int digits = 9;
    for (; digits > 0 && nanos % 1000 == 0; digits -= 3) nanos /= 1000;
    base::append_fraction(json, nanos, digits, digits);
}

}  // namespace

void append_string(std::string& json, std::string_view text) {
    json += '"';
    while (!text.empty()) {
        const std::size_t plain = base::unmarked_prefix(text, [](base::chunk16 bytes) {
            return base::json_specials(bytes) | bytes.at_least('\x7f') | bytes.equal(base::chunk16::filled('<')) |
                   bytes.equal(base::chunk16::filled('>'));
        });
        json.append(text.data(), plain);
        text.remove_prefix(plain);
        if (text.empty()) break;
        const base::utf8_sequence sequence = base::first_utf8_sequence(text);
        const std::string_view character = text.substr(0, sequence.size);
        const char32_t code = base::take_code_point(text);
        if (!sequence.is_valid) continue;
        if (needs_escape(code))
            append_escape(json, code);
        else
            json += character;
    }
    json += '"';
}

void append_scalar(std::string& json, const pb::FieldDescriptor& field, const wire_field& value, json_style style) {
    const auto low_bits = static_cast<std::uint32_t>(value.bits);
    switch (field.type()) {
        case field_type::TYPE_INT32:
        case field_type::TYPE_SFIXED32: return append_integer(json, static_cast<std::int32_t>(low_bits));
        case field_type::TYPE_INT64:
        case field_type::TYPE_SFIXED64: return append_integer(json, static_cast<std::int64_t>(value.bits), style);
        case field_type::TYPE_SINT32: return append_integer(json, static_cast<std::int32_t>(without_zigzag(low_bits)));
        case field_type::TYPE_SINT64: return append_integer(json, static_cast<std::int64_t>(without_zigzag(value.bits)), style);
        case field_type::TYPE_UINT32:
        case field_type::TYPE_FIXED32: return append_integer(json, low_bits);
        case field_type::TYPE_UINT64:
        case field_type::TYPE_FIXED64: return append_integer(json, value.bits, style);
        case field_type::TYPE_FLOAT: return append_real(json, std::bit_cast<float>(low_bits));
        case field_type::TYPE_DOUBLE: return append_real(json, std::bit_cast<double>(value.bits));
        case field_type::TYPE_ENUM: return append_enum(json, *field.enum_type(), static_cast<std::int32_t>(low_bits));
        case field_type::TYPE_STRING: return append_string(json, value.bytes);
        case field_type::TYPE_BYTES: return append_bytes(json, value.bytes);
        default: json += value.bits != 0 ? "true" : "false";
    }
}

void append_default(std::string& json, const pb::FieldDescriptor& field, json_style style) {
    if (field.type() == field_type::TYPE_BYTES) return append_bytes(json, field.default_value_string());
    switch (field.cpp_type()) {
        case field_type::CPPTYPE_INT32: return append_integer(json, field.default_value_int32());
        case field_type::CPPTYPE_INT64: return append_integer(json, field.default_value_int64(), style);
        case field_type::CPPTYPE_UINT32: return append_integer(json, field.default_value_uint32());
        case field_type::CPPTYPE_UINT64: return append_integer(json, field.default_value_uint64(), style);
        case field_type::CPPTYPE_FLOAT: return append_real(json, field.default_value_float());
        case field_type::CPPTYPE_DOUBLE: return append_real(json, field.default_value_double());
        case field_type::CPPTYPE_ENUM: return append_string(json, field.default_value_enum()->name());
        case field_type::CPPTYPE_STRING: return append_string(json, field.default_value_string());
        default: json += field.default_value_bool() ? "true" : "false";
    }
}

void append_timestamp(std::string& json, const seconds_and_nanos& time) {
    const bool is_in_range = time.seconds >= time_limits::kTimestampMinSeconds && time.seconds <= time_limits::kTimestampMaxSeconds;
    if (!is_in_range || time.nanos < 0 || time.nanos >= nanos_per_second) throw value_without_json();
    json += '"';
    base::append_date_time(json, time.seconds);
    append_nanos(json, time.nanos);
    json += "Z\"";
}

void append_duration(std::string& json, const seconds_and_nanos& time) {
    const bool is_in_range = time.seconds >= time_limits::kDurationMinSeconds && time.seconds <= time_limits::kDurationMaxSeconds;
    const bool is_negative = time.seconds < 0 || time.nanos < 0;
    const bool is_positive = time.seconds > 0 || time.nanos > 0;
    if (!is_in_range || std::abs(time.nanos) >= nanos_per_second || (is_negative && is_positive)) throw value_without_json();
    json += is_negative ? "\"-" : "\"";
    json += std::to_string(std::abs(time.seconds));
    append_nanos(json, std::abs(time.nanos));
    json += "s\"";
}

std::string camel_case_path(std::string_view path) {
    std::string result;
    bool starts_word = false;
    for (const char character : path) {
        const bool is_first_word = result.empty() || result.back() == '.';
        if (character != '_') result += starts_word && !is_first_word ? base::to_upper(character) : character;
        starts_word = character == '_';
    }
    return result;
}

}  // namespace mqb::protobuf_json
