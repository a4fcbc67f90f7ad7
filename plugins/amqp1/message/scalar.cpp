#include "scalar.hpp"

#include "encode.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>
#include <mqb/sdk/uuid_text.hpp>

namespace mqb::amqp1::codec {

namespace {

template <class Number>
std::optional<Number> parse_number(std::string_view text) {
    Number number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

std::string floating_text(auto number) {
    if (std::isnan(number)) return "nan";
    char digits[40];
    return {digits, std::to_chars(std::begin(digits), std::end(digits), number).ptr};
}

std::string timestamp_text(std::int64_t ms) {
    constexpr std::int64_t year_10000 = 253'402'300'800'000;
    if (ms < 0 || ms >= year_10000) return std::to_string(ms);
    std::string text;
    sdk::append_rfc3339(text, sdk::time_point::from_ms(ms));
    return text;
}

std::string character_text(std::uint64_t code_point) {
    if (code_point > UINT32_MAX || !base::is_unicode_scalar(static_cast<char32_t>(code_point)))
        throw malformed("a char is not a Unicode character");
    std::string text;
    base::append_code_point(text, static_cast<char32_t>(code_point));
    return text;
}

bool put_character(std::string& out, std::string_view text) {
    if (text.empty() || std::cmp_not_equal(sdk::utf8_character(text), text.size())) return false;
    const std::uint32_t code_point = base::take_code_point(text);
    put_fixed(out, type::character, code_point);
    return true;
}

template <class Number, class Bits = Number>
bool put_number(std::string& out, type kind, std::string_view text) {
    const auto number = parse_number<Number>(text);
    if (number) put_fixed(out, kind, std::bit_cast<Bits>(*number));
    return number.has_value();
}

bool put_timestamp(std::string& out, std::string_view text) {
    const auto time = sdk::broker::time_of(text_entry(text));
    if (!time) return put_number<std::int64_t>(out, type::timestamp, text);
    put_fixed(out, type::timestamp, time->ms());
    return true;
}

bool put_uuid_value(std::string& out, std::string_view text) {
    std::uint8_t bytes[16];
    if (text.size() != sdk::uuid_text_size || !sdk::get_uuid(text.data(), bytes)) return false;
    put_code(out, type::uuid);
    out.append(reinterpret_cast<const char*>(bytes), sizeof bytes);
    return true;
}

bool put_from_base64(std::string& out, type kind, std::string_view text) {
    std::string bytes;
    if (!sdk::broker::decode_base64(text, bytes)) return false;
    if (kind != type::binary && bytes.size() != width_of(kind)) return false;
    put_value(out, {{}, static_cast<std::uint8_t>(kind), kind, bytes});
    return true;
}

}  // namespace

std::string scalar_text(const value& scalar) {
    if (is_unsigned(scalar.kind)) return std::to_string(scalar.as_unsigned());
    if (is_signed(scalar.kind)) return std::to_string(scalar.as_signed());
    std::string text;
    switch (scalar.kind) {
        case type::boolean: return scalar.as_boolean() ? "true" : "false";
        case type::float32: return floating_text(std::bit_cast<float>(static_cast<std::uint32_t>(scalar.as_unsigned())));
        case type::float64: return floating_text(std::bit_cast<double>(scalar.as_unsigned()));
        case type::character: return character_text(scalar.as_unsigned());
        case type::timestamp: return timestamp_text(scalar.as_signed());
        case type::string:
        case type::symbol: return std::string(scalar.as_text());
        case type::uuid:
            text.resize(sdk::uuid_text_size);
            sdk::put_uuid(text.data(), sdk::bytes_of(scalar.content).data());
            return text;
        default: sdk::append_base64(text, scalar.content); return text;
    }
}

bool put_parsed(std::string& out, type kind, std::string_view text) {
    switch (kind) {
        case type::null:
            if (!text.empty()) return false;
            put_code(out, kind);
            return true;
        case type::boolean:
            if (text != "true" && text != "false") return false;
            put_boolean(out, text == "true");
            return true;
        case type::uint8: return put_number<std::uint8_t>(out, kind, text);
        case type::uint16: return put_number<std::uint16_t>(out, kind, text);
        case type::uint32: return put_number<std::uint32_t>(out, kind, text);
        case type::uint64: return put_number<std::uint64_t>(out, kind, text);
        case type::int8: return put_number<std::int8_t, std::uint8_t>(out, kind, text);
        case type::int16: return put_number<std::int16_t>(out, kind, text);
        case type::int32: return put_number<std::int32_t>(out, kind, text);
        case type::int64: return put_number<std::int64_t>(out, kind, text);
        case type::float32: return put_number<float, std::uint32_t>(out, kind, text);
        case type::float64: return put_number<double, std::uint64_t>(out, kind, text);
        case type::character: return put_character(out, text);
        case type::timestamp: return put_timestamp(out, text);
        case type::uuid: return put_uuid_value(out, text);
        case type::decimal32:
        case type::decimal64:
        case type::decimal128:
        case type::binary: return put_from_base64(out, kind, text);
        case type::string:
        case type::symbol:
            if (!sdk::is_utf8(text)) return false;
            put_variable(out, kind, text);
            return true;
        default: return false;
    }
}

bool put_exact(std::string& out, type kind, std::string_view text) {
    const std::size_t start = out.size();
    if (!put_parsed(out, kind, text)) return false;
    const std::string read_back = scalar_text(cursor(std::string_view(out).substr(start)).next());
    if (read_back == text) return true;
    if (is_floating(kind) && parse_number<long double>(read_back) == parse_number<long double>(text)) return true;
    out.resize(start);
    return false;
}

}  // namespace mqb::amqp1::codec
