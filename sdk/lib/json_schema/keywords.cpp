#include "keywords.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace mqb::json_schema {

namespace {

enum json_type : std::uint8_t { string_type, integer_type, number_type, boolean_type, array_type, object_type, null_type };
constexpr std::array<std::string_view, 7> type_names{"string", "integer", "number", "boolean", "array", "object", "null"};
constexpr std::array<std::string_view, 7> type_phrases{"a string", "an integer", "a number", "a boolean", "an array", "an object", "null"};

// Every number has number_type.
json_type type_of(const adapter& value) {
    if (value.isString()) return string_type;
    if (value.isNumber()) return number_type;
    if (value.isObject()) return object_type;
    if (value.isArray()) return array_type;
    return value.isBool() ? boolean_type : null_type;
}

}  // namespace

bool type_set::add(std::string_view name) {
    const auto index = static_cast<std::size_t>(std::ranges::find(type_names, name) - type_names.begin());
    if (index == type_names.size()) return false;
    allowed_.set(index);
    return true;
}

bool type_set::has_type_of(const adapter& value) const {
    const json_type type = type_of(value);
    if (allowed_[type]) return true;
    if (type != number_type || !allowed_[integer_type]) return false;
    return !value.isDouble() || std::trunc(value.getDouble()) == value.getDouble();
}

std::string type_set::mismatch(const adapter& value) const {
    std::string expected;
    for (std::size_t type = 0; type < type_phrases.size(); ++type)
        if (allowed_[type]) expected.append(expected.empty() ? "" : " or ").append(type_phrases[type]);
    const json_type type = type_of(value);
    const std::string_view found = type == number_type && allowed_[integer_type] ? "a number with a fraction" : type_phrases[type];
    return "expected " + expected + ", found " + std::string{found};
}

std::string shortened(std::string text) {
    constexpr std::size_t max_error_part = 200;
    if (text.size() <= max_error_part) return text;
    return std::string(base::utf8_prefix(text, max_error_part)) + "…";
}

decimal decimal_of(const adapter& number) {
    decimal out;
    if (number.isInteger()) {
        const std::int64_t value = number.getInteger();
        out.digits = value < 0 ? 0 - static_cast<std::uint64_t>(value) : static_cast<std::uint64_t>(value);
    } else {
        std::array<char, 32> text{};  // d[.ddd]e±xx
        const char* const end =
            std::to_chars(text.data(), text.data() + text.size(), std::fabs(number.getDouble()), std::chars_format::scientific).ptr;
        const base::decimal_digits shortest = base::scan_number({text.data(), end}).value_or(base::scanned_number{}).digits();
        out = {static_cast<std::uint64_t>(shortest.coefficient<std::int64_t>()), static_cast<int>(shortest.exponent)};
    }
    if (out.digits == 0) return {};
    for (; out.digits % 10 == 0; out.digits /= 10) ++out.exponent;
    return out;
}

bool is_multiple(decimal value, decimal divisor) noexcept {
    if (value.digits == 0) return true;
    if (value.exponent < divisor.exponent) return false;
    __extension__ using wide = unsigned __int128;
    wide rest = value.digits % divisor.digits;
    for (int i = divisor.exponent; i < value.exponent && rest != 0; ++i) rest = rest * 10 % divisor.digits;
    return rest == 0;
}

// The members of an nlohmann object are sorted by key.
void append_canonical(std::string& to, const adapter& value) {
    const auto append_string = [&](const std::string& text) {
        to.append(1, '"').append(std::to_string(text.size())).append(1, ':').append(text);
    };
    if (value.isString()) {
        append_string(value.getString());
    } else if (value.isNumber()) {
        const decimal number = decimal_of(value);
        to += (value.getNumber() < 0 ? '-' : '+') + std::to_string(number.digits) + 'e' + std::to_string(number.exponent);
    } else if (value.isArray()) {
        to += '[';
        value.applyToArray([&](const adapter& element) { return append_canonical(to, element), true; });
        to += ']';
    } else if (value.isObject()) {
        to += '{';
        value.applyToObject(
            [&](const std::string& key, const adapter& member) { return append_string(key), append_canonical(to, member), true; });
        to += '}';
    } else {
        to += value.isNull() ? 'n' : value.getBool() ? 't' : 'f';
    }
}

std::shared_ptr<const re2::RE2> compile_pattern(std::string_view pattern) {
    std::string translated;  // ECMA-262 writes \u00e9 for RE2's \x{00e9}
    for (std::size_t i = 0; i < pattern.size(); ++i) {
        const std::string_view rest = pattern.substr(i);
        if (rest.starts_with("\\u") && rest.size() >= 6 && base::from_hex(rest.substr(2, 4))) {
            translated.append("\\x{").append(rest.substr(2, 4)).append("}");
            i += 5;
        } else {
            translated += rest.substr(0, rest.front() == '\\' ? 2 : 1);
            if (rest.front() == '\\') ++i;
        }
    }
    return std::make_shared<const re2::RE2>(translated, re2::RE2::Quiet);
}

}  // namespace mqb::json_schema
