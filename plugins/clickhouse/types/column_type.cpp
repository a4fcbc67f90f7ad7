#include "column_type.hpp"

#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <map>

namespace mqb::clickhouse {

namespace {

using type_arguments = std::vector<std::string_view>;

std::string_view without_blanks(std::string_view text) { return base::trim(text, " \n"); }

// Removes the quoted text at the start of `text`, and returns its content.
std::string take_quoted(std::string_view& text) {
    constexpr std::string_view letters = "bfnrt0";
    constexpr std::string_view controls("\b\f\n\r\t\0", letters.size());
    std::string content;
    std::size_t index = 1;
    for (; index < text.size() && text[index] != text.front(); ++index) {
        const bool is_escape = text[index] == '\\' && index + 1 < text.size();
        if (is_escape) ++index;
        const std::size_t letter = is_escape ? letters.find(text[index]) : letters.npos;
        content += letter == letters.npos ? text[index] : controls[letter];
    }
    text.remove_prefix(std::min(index + 1, text.size()));
    return content;
}

// `text` follows an opening parenthesis.
type_arguments split_arguments(std::string_view text) {
    type_arguments arguments;
    const char* start = text.data();
    for (int depth = 1; depth > 0 && !text.empty();) {
        const char character = text.front();
        if (character == '\'' || character == '`') {
            take_quoted(text);
            continue;
        }
        if (character == '(') ++depth;
        if (character == ')') --depth;
        if (depth == 0 || (depth == 1 && character == ',')) {
            const std::string_view argument = without_blanks({start, text.data()});
            if (!argument.empty()) arguments.push_back(argument);
            start = text.data() + 1;
        }
        text.remove_prefix(1);
    }
    return arguments;
}

// Removes the label from "LABEL TYPE". Empty if there is only a type.
std::string take_label(std::string_view& text) {
    if (text.starts_with('`')) return take_quoted(text);
    const std::size_t blank = text.find(' ');
    if (blank >= text.find('(')) return {};
    std::string label(text.substr(0, blank));
    text.remove_prefix(blank);
    return label;
}

std::string power_of_two(int exponent) {
    std::string digits = "1";
    for (int step = 0; step < exponent; ++step) {
        int carry = 0;
        for (auto digit = digits.rbegin(); digit != digits.rend(); ++digit) {
            const int doubled = (*digit - '0') * 2 + carry;
            *digit = static_cast<char>('0' + doubled % 10);
            carry = doubled / 10;
        }
        if (carry != 0) digits.insert(digits.begin(), '1');
    }
    return digits;
}

int bounded_number(std::string_view text, int maximum) { return std::clamp(sdk::broker::number_in<int>(text).value_or(0), 0, maximum); }

void describe_integer(column_type& type, std::string_view family) {
    const bool is_signed = family.starts_with("Int");
    const int bits = bounded_number(family.substr(is_signed ? 3 : 4), 256);
    if (bits == 0) return;
    type.kind = type_kind::integer;
    type.size = bits;
    type.max_digits = power_of_two(is_signed ? bits - 1 : bits);
    type.min_digits = is_signed ? type.max_digits : "0";
    --type.max_digits.back();  // no power of two ends in 0
}

void describe_scalar(column_type& type, std::string_view family, type_arguments arguments) {
    static const std::map<std::string_view, std::pair<type_kind, int>> plain_types = {
        {"Bool", {type_kind::boolean, 0}},  {"Float32", {type_kind::floating, 32}}, {"Float64", {type_kind::floating, 64}},
        {"String", {type_kind::string, 0}}, {"UUID", {type_kind::uuid, 0}},         {"IPv4", {type_kind::ipv4, 0}},
        {"IPv6", {type_kind::ipv6, 0}},     {"Date", {type_kind::date, 16}},        {"Date32", {type_kind::date, 32}}};
    if (const auto plain = plain_types.find(family); plain != plain_types.end()) {
        std::tie(type.kind, type.size) = plain->second;
    } else if (family.starts_with("Int") || family.starts_with("UInt")) {
        describe_integer(type, family);
    } else if (family == "Decimal" && arguments.size() == 2) {
        type.kind = type_kind::decimal;
        type.size = bounded_number(arguments[0], 76);
        type.scale = bounded_number(arguments[1], type.size);
    } else if (family == "FixedString" && arguments.size() == 1) {
        type.kind = type_kind::string;
        type.size = bounded_number(arguments[0], INT32_MAX);
    } else if (family == "DateTime" || family == "DateTime64") {
        type.kind = type_kind::timestamp;
        type.size = family == "DateTime" ? 32 : 64;
        if (arguments.empty()) return;
        type.scale = bounded_number(arguments.front(), 9);
        if (arguments.back().starts_with('\'')) type.zone = take_quoted(arguments.back());
    } else if (family == "Enum8" || family == "Enum16") {
        type.kind = type_kind::enumeration;
        for (std::string_view argument : arguments) {
            type.labels.push_back(take_quoted(argument));
            type.codes.emplace_back(without_blanks(argument.substr(argument.find('=') + 1)));
        }
    }
}

std::string on_one_line(std::string_view name) {
    std::string line;
    for (const char character : name) {
        const bool is_blank = character == ' ' || character == '\n';
        if (is_blank && (line.ends_with(' ') || line.ends_with('('))) continue;
        line += is_blank ? ' ' : character;
    }
    return line;
}

column_type parse_nested_type(std::string_view name, std::string_view zone, int depth) {
    static const std::map<std::string_view, std::string_view> geometries = {
        {"Point", "Tuple(Float64, Float64)"}, {"Ring", "Array(Point)"},           {"LineString", "Array(Point)"},
        {"Polygon", "Array(Ring)"},           {"MultiLineString", "Array(Ring)"}, {"MultiPolygon", "Array(Polygon)"}};
    if (constexpr int max_depth = 64; depth > max_depth) return {};
    const auto parse_inner = [&](std::string_view inner) { return parse_nested_type(without_blanks(inner), zone, depth + 1); };
    if (const auto geometry = geometries.find(name); geometry != geometries.end()) return parse_inner(geometry->second);

    const std::string_view family = name.substr(0, name.find('('));
    const type_arguments arguments = family == name ? type_arguments() : split_arguments(name.substr(family.size() + 1));
    const bool is_wrapper = family == "Nullable" || family == "LowCardinality" || family == "SimpleAggregateFunction";
    if (is_wrapper && !arguments.empty()) {
        column_type wrapped = parse_inner(arguments.back());
        if (family == "Nullable") wrapped.is_nullable = true;
        return wrapped;
    }
    if (family == "Nested") return parse_inner(std::string("Array(Tuple").append(name.substr(family.size())).append(")"));

    column_type type;
    type.name = on_one_line(name);
    type.zone = zone;
    type.is_nullable = family == "Dynamic" || family == "Variant";
    if (family == "Array" && arguments.size() == 1) type.kind = type_kind::array;
    if (family == "Map" && arguments.size() == 2) type.kind = type_kind::map;
    if (family == "Tuple") type.kind = type_kind::tuple;
    if (family == "JSON") type.kind = type_kind::json;
    if (type.kind == type_kind::unchecked) {
        describe_scalar(type, family, arguments);
        return type;
    }
    for (std::string_view argument : arguments) {
        if (type.kind == type_kind::json && (argument.starts_with("SKIP ") || argument.starts_with("max_dynamic_"))) continue;
        type.labels.push_back(take_label(argument));
        type.children.push_back(parse_inner(argument));
    }
    return type;
}

}  // namespace

bool column_type::is_fully_checked() const {
    return kind != type_kind::unchecked && std::ranges::all_of(children, &column_type::is_fully_checked);
}

column_type parse_type(std::string_view name, std::string_view server_zone) { return parse_nested_type(name, server_zone, 0); }

}  // namespace mqb::clickhouse
