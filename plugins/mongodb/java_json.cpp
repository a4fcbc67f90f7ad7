#include "java_json.hpp"

#include "extended_json.hpp"
#include "java_escapes.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <cmath>

namespace mqb::mongodb {

namespace {

void append_code_unit(std::string& json, unsigned unit) { base::append_hex_number(json += "\\u", unit, 4); }

bool is_escaped_by_java(unsigned code) noexcept {
    if (code < 0x7f) return code < 0x20;
    const auto* const range = std::ranges::lower_bound(java_escapes, code, {}, &code_unit_range::last);
    return range != std::end(java_escapes) && code >= range->first;
}

std::string java_string(std::string_view text) {
    constexpr std::string_view special = "\"\\\b\f\n\r\t", escapes = "\"\\bfnrt";
    if (!sdk::is_utf8(text)) throw sdk::rejected("it contains a string that is not valid UTF-8");
    std::string json = "\"";
    while (!text.empty()) {
        const std::string_view character = base::first_characters(text, 1);
        const char32_t code = base::take_code_point(text);
        if (const std::size_t index = special.find(character); index != std::string_view::npos) {
            json += sdk::join('\\', escapes[index]);
        } else if (code > 0xffff) {
            append_code_unit(json, base::high_surrogate(code));
            append_code_unit(json, base::low_surrogate(code));
        } else if (is_escaped_by_java(code)) {
            append_code_unit(json, code);
        } else {
            json += character;
        }
    }
    return json + '"';
}

// As Double.toString.
std::string java_double(double number) {
    if (std::isnan(number)) return "NaN";
    if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
    const bool is_fixed = number == 0 || (std::abs(number) >= 1e-3 && std::abs(number) < 1e7);
    const auto notation = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
    char buffer[40];
    const std::string text(buffer, std::to_chars(buffer, std::end(buffer), number, notation).ptr);
    const std::size_t exponent = text.find('e');
    std::string mantissa = text.substr(0, exponent);
    if (mantissa.find('.') == std::string::npos) mantissa += ".0";
    return is_fixed ? mantissa : sdk::join(mantissa, 'E', std::stoi(text.substr(exponent + 1)));
}

constexpr std::int64_t year_0_ms = -62'167'219'200'000, year_10000_ms = 253'402'300'800'000;

std::string java_time(std::int64_t ms) {
    if (ms < year_0_ms || ms >= year_10000_ms) throw sdk::rejected("it has a date outside the years 0 to 9999; choose another event_json");
    std::string text;
    sdk::append_rfc3339(text, sdk::time_point::from_ms(ms));
    while (ms % 1000 != 0 && text.ends_with("0Z")) text.erase(text.size() - 2, 1);
    return text;
}

document java_date(std::int64_t ms) {
    if (ms < 0 || ms >= year_10000_ms) return {{"$date", document{{"$numberLong", std::to_string(ms)}}}};
    return {{"$date", java_time(ms)}};
}

document java_binary(value content, bool is_legacy) {
    std::string base64;
    sdk::append_base64(base64, content.bytes());
    std::string subtype;
    base::append_hex_number(subtype, content.raw().value.v_binary.subtype, 2, base::letter_case::upper);
    if (is_legacy) return {{"$binary", base64}, {"$type", subtype}};
    return {{"$binary", document{{"base64", base64}, {"subType", subtype}}}};
}

// The object that stands for a type that JSON lacks; empty for the others.
document java_wrapper(value content, bool is_legacy) {
    const auto& raw = content.raw().value;
    char text[BSON_DECIMAL128_STRING] = {};
    switch (content.raw().value_type) {
        case BSON_TYPE_INT64: return is_legacy ? document{{"$numberLong", std::to_string(raw.v_int64)}} : document();
        case BSON_TYPE_DOUBLE:
            return is_legacy || std::isfinite(raw.v_double) ? document() : document{{"$numberDouble", java_double(raw.v_double)}};
        case BSON_TYPE_DATE_TIME: return is_legacy ? document() : java_date(raw.v_datetime);
        case BSON_TYPE_BINARY: return java_binary(content, is_legacy);
        case BSON_TYPE_OID: bson_oid_to_string(&raw.v_oid, text); return {{"$oid", std::string_view(text)}};
        case BSON_TYPE_DECIMAL128: bson_decimal128_to_string(&raw.v_decimal128, text); return {{"$numberDecimal", std::string_view(text)}};
        case BSON_TYPE_REGEX:
            if (is_legacy) return {{"$regex", raw.v_regex.regex}, {"$options", raw.v_regex.options}};
            return {{"$regularExpression", document{{"pattern", raw.v_regex.regex}, {"options", raw.v_regex.options}}}};
        case BSON_TYPE_CODE: return {{"$code", raw.v_code.code}};
        case BSON_TYPE_CODEWSCOPE: {
            const bson_value_t scope{BSON_TYPE_DOCUMENT, 0, {.v_doc = {raw.v_codewscope.scope_data, raw.v_codewscope.scope_len}}};
            return {{"$code", raw.v_codewscope.code}, {"$scope", scope}};
        }
        default: return {};
    }
}

document canonical_wrapper(value content) {
    const auto& raw = content.raw().value;
    switch (content.raw().value_type) {
        case BSON_TYPE_INT32: return {{"$numberInt", std::to_string(raw.v_int32)}};
        case BSON_TYPE_INT64: return {{"$numberLong", std::to_string(raw.v_int64)}};
        case BSON_TYPE_DOUBLE: return {{"$numberDouble", java_double(raw.v_double)}};
        case BSON_TYPE_DATE_TIME: return {{"$date", raw.v_datetime}};
        default: return java_wrapper(content, false);
    }
}

// The string that stands for a value in the simplified style.
std::optional<std::string> simplified_text(value content) {
    switch (content.raw().value_type) {
        case BSON_TYPE_DATE_TIME: return java_time(content.raw().value.v_datetime);
        case BSON_TYPE_BINARY: return std::string(java_binary(content, true)["$binary"].bytes());
        case BSON_TYPE_OID: return std::string(java_wrapper(content, true)["$oid"].bytes());
        case BSON_TYPE_DECIMAL128: return std::string(java_wrapper(content, true)["$numberDecimal"].bytes());
        case BSON_TYPE_SYMBOL: return std::string(content.raw().value.v_symbol.symbol, content.raw().value.v_symbol.len);
        default: return std::nullopt;
    }
}

std::string java_value(value content, java_style style, int depth) {
    constexpr int max_depth = 256;
    if (depth > max_depth) throw sdk::rejected("it is nested more than ", max_depth, " levels deep");
    const std::string_view comma = style == java_style::whole_document || style == java_style::key ? "," : ", ";
    if (content.is(BSON_TYPE_UTF8)) return java_string(content.bytes());
    if (content.has_members()) {
        const bool is_array = content.is(BSON_TYPE_ARRAY);
        std::string json = is_array ? "[" : "{";
        content.each([&](std::string_view name, value member) {
            if (json.size() > 1) json += comma;
            if (!is_array) json.append(java_string(name)).append(": ");
            json += java_value(member, style, depth + 1);
        });
        json += is_array ? ']' : '}';
        return json;
    }
    if (content.is(BSON_TYPE_MINKEY)) return R"({"$minKey": 1})";
    if (content.is(BSON_TYPE_MAXKEY)) return R"({"$maxKey": 1})";
    if (style == java_style::simplified_event) {
        if (const auto text = simplified_text(content)) return java_string(text.value());
    }
    const bool is_legacy = style == java_style::whole_document || style == java_style::legacy_event;
    const document wrapper = style == java_style::canonical_event ? canonical_wrapper(content) : java_wrapper(content, is_legacy);
    if (!wrapper.is_empty()) return java_value(wrapper, style, depth + 1);
    const auto& raw = content.raw().value;
    if (content.is(BSON_TYPE_DOUBLE)) return java_double(raw.v_double);
    if (content.is(BSON_TYPE_DATE_TIME)) return sdk::join(R"({"$date": )", raw.v_datetime, '}');
    if (content.is(BSON_TYPE_TIMESTAMP))
        return sdk::join(R"({"$timestamp": {"t": )", raw.v_timestamp.timestamp, comma, R"("i": )", raw.v_timestamp.increment, "}}");
    return json_of(content, json_style::relaxed);
}

}  // namespace

std::string java_json(value content, java_style style) { return java_value(content, style, 0); }

}  // namespace mqb::mongodb
