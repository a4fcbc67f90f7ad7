#include "types/nested_values.hpp"

#include "json/document.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::types {

namespace {

// This and the next function return the JSON for a text, or nothing if the text is not of the type.
std::string boolean_literal(std::string_view text) {
    const std::string word = base::lower_case(text);
    if (word == "true" || word == "1") return "true";
    return word == "false" || word == "0" ? "false" : "";
}

std::string number_literal(std::string_view text, const value_type& type) {
    const auto number = base::scan_number(text);
    if (!number || (type.is_integer() && !number->digits().is_exact_at(0))) return {};
    if (number->is_json) return std::string(text);
    std::string_view whole = number->whole;
    while (whole.starts_with('0')) whole.remove_prefix(1);
    std::string literal = number->is_negative ? "-" : "";
    literal += whole.empty() ? "0" : whole;
    if (!number->fraction.empty()) literal.append(".").append(number->fraction);
    if (number->has_exponent) literal += text.substr(text.find_first_of("eE"));
    return literal;
}

bool names_non_finite_number(std::string_view text) {
    base::take_character(text, '-');
    const std::string word = base::lower_case(text);
    return word == "nan" || word == "inf" || word == "infinity";
}

// `rest_` is the part of the text that has been neither copied nor replaced.
class string_replacer {
public:
    string_replacer(std::string& to, std::string_view json) noexcept : to_(to), rest_(json) {}

    void visit(const json::node& value, const field& described, std::string_view name) {
        if (value.is_string()) return convert(value, described.type, name);
        if (!described.type.is_nested()) return;
        for (const json::node child : value) {
            if (described.type.is_repeated())
                visit(child, described.children.back(), name);
            else if (const field* const member = described.find(child.name))
                visit(child, *member, member->name);
        }
    }

    void finish() { to_ += rest_; }

private:
    void convert(const json::node& value, const value_type& type, std::string_view name) {
        using enum type_kind;
        if (type.kind == unknown || type.kind == string || type.kind == type_kind::json || type.kind == binary) return;
        const std::string_view text = base::trim(value.text);
        const bool has_fractions = type.kind == floating || type.kind == decimal;
        if (has_fractions && names_non_finite_number(text)) return;
        std::string literal;
        if (text.empty())
            literal = "null";
        else if (type.kind == boolean)
            literal = boolean_literal(text);
        else if (type.is_integer() || has_fractions)
            literal = number_literal(text, type);
        else if (!type.is_nested())
            return;
        if (literal.empty()) throw type_error(sdk::join('"', name, "\" has a string that is not of its type ", type.name()));
        const auto start = static_cast<std::size_t>(value.raw.data() - rest_.data());
        to_.append(rest_.substr(0, start)).append(literal);
        rest_.remove_prefix(start + value.raw.size());
    }

    std::string& to_;
    std::string_view rest_;
};

}  // namespace

void append_as_typed_json(std::string& to, std::string_view json, const field& root) {
    json::document parsed({.rules = base::json_rules::forwarding});
    string_replacer replacer(to, json);
    replacer.visit(parsed.read(json), root, root.name);
    replacer.finish();
}

}  // namespace mqb::types
