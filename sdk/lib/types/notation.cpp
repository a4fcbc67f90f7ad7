#include "types/notation.hpp"

#include "types/decimal_scale.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::types {

namespace {

struct named_type {
    std::string_view name;
    value_type type;
};

// The first name of a type is the one that is written.
constexpr named_type named_types[] = {
    {"boolean", {type_kind::boolean}},
    {"int8", {type_kind::signed_integer, 8}},
    {"int16", {type_kind::signed_integer, 16}},
    {"int32", {type_kind::signed_integer, 32}},
    {"int64", {type_kind::signed_integer, 64}},
    {"uint8", {type_kind::unsigned_integer, 8}},
    {"uint16", {type_kind::unsigned_integer, 16}},
    {"uint32", {type_kind::unsigned_integer, 32}},
    {"uint64", {type_kind::unsigned_integer, 64}},
    {"float16", {type_kind::floating, 16}},
    {"float", {type_kind::floating, 32}},
    {"double", {type_kind::floating, 64}},
    {"decimal", {type_kind::decimal}},
    {"string", {type_kind::string}},
    {"json", {type_kind::json}},
    {"binary", {type_kind::binary}},
    {"uuid", {type_kind::uuid}},
    {"date", {type_kind::date}},
    {"time", {type_kind::time, 0, 6}},
    {"time(ms)", {type_kind::time, 0, 3}},
    {"time(us)", {type_kind::time, 0, 6}},
    {"time(ns)", {type_kind::time, 0, 9}},
    {"timestamp(ms)", {type_kind::timestamp, 0, 3}},
    {"timestamp(us)", {type_kind::timestamp, 0, 6}},
    {"timestamp(ns)", {type_kind::timestamp, 0, 9}},
    {"timestamp", {type_kind::timestamp, 0, 6}},
    {"local_timestamp(ms)", {type_kind::local_timestamp, 0, 3}},
    {"local_timestamp(us)", {type_kind::local_timestamp, 0, 6}},
    {"local_timestamp(ns)", {type_kind::local_timestamp, 0, 9}},
    {"local_timestamp", {type_kind::local_timestamp, 0, 6}},
    {"interval", {type_kind::interval}},
    {"null", {type_kind::null}},
    {"unknown", {type_kind::unknown}},
};

struct named_encoding {
    std::string_view name;
    encoding form;
    type_kind first_kind, last_kind;  // the kinds that can have it
};

constexpr named_encoding named_encodings[] = {
    {"hex", encoding::hex, type_kind::binary, type_kind::binary},
    {"latin1", encoding::latin1, type_kind::binary, type_kind::binary},
    {"unscaled", encoding::unscaled, type_kind::decimal, type_kind::decimal},
    {"text", encoding::text, type_kind::json, type_kind::json},
    {"number", encoding::number, type_kind::boolean, type_kind::boolean},
    {"utc", encoding::utc, type_kind::time, type_kind::local_timestamp},
    {"days", encoding::days, type_kind::date, type_kind::date},
    {"s", encoding::seconds, type_kind::time, type_kind::local_timestamp},
    {"ms", encoding::milliseconds, type_kind::time, type_kind::local_timestamp},
    {"us", encoding::microseconds, type_kind::time, type_kind::local_timestamp},
    {"ns", encoding::nanoseconds, type_kind::time, type_kind::local_timestamp},
    {"mixed", encoding::mixed, type_kind::unknown, type_kind::unknown},
};

constexpr sdk::json_limits notation_limits{.bytes = 4U << 20U, .values = 1U << 15U};
constexpr int max_fixed_bytes = 1 << 24;

// The only key of an object that stands for a map is `*`, or `*(TYPE)` if its keys are not strings.
bool is_map_key(std::string_view name) { return name == "*" || (name.starts_with("*(") && name.ends_with(')')); }

int number_after(std::string_view name, char mark) {
    const std::string_view digits = name.substr(name.find(mark) + 1);
    int number = 0;
    std::from_chars(digits.begin(), digits.end(), number);
    return number;
}

value_type parse_decimal_name(std::string_view name, bool is_unscaled, const std::string& place) {
    const value_type type{type_kind::decimal, number_after(name, '('), number_after(name, ',')};
    const bool has_valid_scale = (type.scale >= 0 && type.scale <= type.width) || (is_unscaled && implied_zeros(type.scale) != 0);
    const bool is_in_range = type.width >= 1 && type.width <= max_decimal_digits && has_valid_scale;
    if (is_in_range && type.name() == name) return type;
    throw type_error(place + ": write \"decimal(P,S)\" in quotes, with a precision P from 1 to " + std::to_string(max_decimal_digits) +
                     " and a scale S from 0 to P");
}

value_type parse_type_name(const std::string& name, bool is_unscaled, const std::string& place) {
    const auto* const found = std::ranges::find(named_types, name, &named_type::name);
    if (found != std::end(named_types)) return found->type;
    if (name.starts_with("decimal")) return parse_decimal_name(name, is_unscaled, place);
    const value_type fixed{type_kind::binary, number_after(name, '(')};
    if (fixed.width > 0 && fixed.width <= max_fixed_bytes && fixed.name() == name) return fixed;
    std::string names;
    for (const named_type& known : named_types) names.append(known.name).append(", ");
    throw type_error(place + ": unknown type \"" + name + "\"; use " + names + "decimal(P,S), binary(N), [TYPE] or {NAME: TYPE}");
}

encoding parse_encoding(const std::string& name, const value_type& type, const std::string& place) {
    std::string choices;
    for (const named_encoding& known : named_encodings) {
        if (type.kind < known.first_kind || type.kind > known.last_kind) continue;
        if (known.name == name) return known.form;
        choices.append(choices.empty() ? "use " : ", ").append(known.name);
    }
    throw type_error(place + ": " + type.name() + " has no encoding \"" + name + "\"; " + (choices.empty() ? "remove it" : choices));
}

// TYPE [as ENCODING] [not null]
field parse_scalar(std::string_view text, const std::string& place) {
    constexpr std::string_view as = " as ";
    constexpr std::string_view not_null = "notnull";
    std::string name = base::lower_case(text);
    const std::size_t as_at = name.find(as);
    const bool has_encoding = as_at != std::string::npos;
    std::string form = has_encoding ? name.substr(as_at + as.size()) : "";
    if (has_encoding) name.resize(as_at);
    std::erase(name, ' ');
    std::erase(form, ' ');

    std::string& ending = has_encoding ? form : name;
    field scalar{.is_required = ending.ends_with(not_null)};
    if (scalar.is_required) ending.resize(ending.size() - not_null.size());
    scalar.type = parse_type_name(name, form == "unscaled", place);
    if (has_encoding) scalar.type.form = parse_encoding(form, scalar.type, place);
    return scalar;
}

field parse_field(const sdk::json_value& notation, const std::string& place, int depth) {
    if (depth > max_depth)
        throw type_error(place + " is nested more than " + std::to_string(max_depth) + " levels deep; use the type json");
    if (notation.is(sdk::json_kind::text)) return parse_scalar(notation.text, place);
    if (notation.items.size() == 1) return list_of(parse_field(notation.items.front(), place + "[]", depth + 1));
    if (!notation.is(sdk::json_kind::object))
        throw type_error(place + " must be a type name, [TYPE] for a list, or {NAME: TYPE} for a struct");

    std::vector<field> members;
    for (const sdk::json_member& member : notation.members) {
        members.push_back(parse_field(member.value, place + "." + member.name, depth + 1));
        members.back().name = member.name.starts_with('\\') ? member.name.substr(1) : member.name;
        const bool is_repeated = member.name.starts_with('\\') && !is_map_key(members.back().name) &&
                                 !members.back().name.starts_with('\\') && notation.find(members.back().name) != nullptr;
        if (is_repeated) throw type_error(place + " has the field \"" + members.back().name + "\" twice; remove one");
    }
    if (members.size() != 1 || !is_map_key(notation.members.front().name)) return object_of(std::move(members));

    const std::string& key = notation.members.front().name;
    if (key == "*") return map_of(std::move(members.front()));
    return map_of(std::move(members.front()), parse_scalar(key.substr(2, key.size() - 3), place + "." + key).type);
}

// Empty if no value has that encoding.
std::string path_of_mixed(const field& described, const std::string& path) {
    if (described.type.form == encoding::mixed) return path;
    for (const field& child : described.children) {
        if (child.children.empty() && child.type.form != encoding::mixed) continue;
        std::string found = path_of_mixed(child, described.type.is_repeated() ? path + "[*]" : path + '.' + child.name);
        if (!found.empty()) return found;
    }
    return {};
}

field decodable(field root) {
    const std::string path = path_of_mixed(root, "$");
    if (path.empty()) return root;
    throw type_error(path +
                     " is either an encoded value or one of another type, so it cannot be decoded; "
                     "declare the same type for both alternatives, or declare the result with the step `types`");
}

std::string encoded_name(const value_type& type) {
    std::string name = type.name();
    if (type.form != encoding::plain)
        name.append(" as ").append(std::ranges::find(named_encodings, type.form, &named_encoding::form)->name);
    return name;
}

void append_notation(std::string& to, const field& described, int depth);

void append_member(std::string& to, std::string_view key, const field& member, int depth) {
    sdk::append_json_text(to, key);
    to += ':';
    append_notation(to, member, depth + 1);
}

void append_members(std::string& to, const field& parent, int depth) {
    if (parent.type.kind == type_kind::map) {
        const value_type& key = parent.children.front().type;
        const bool has_text_keys = key.kind == type_kind::string || key.is_nested();
        append_member(to, has_text_keys ? "*" : std::string("*(").append(encoded_name(key)).append(")"), parent.children.back(), depth);
        return;
    }
    for (const field& member : parent.children) {
        if (&member != parent.children.data()) to += ',';
        const bool needs_escape = is_map_key(member.name) || member.name.starts_with('\\');
        append_member(to, needs_escape ? '\\' + member.name : member.name, member, depth);
    }
}

void append_notation(std::string& to, const field& described, int depth) {
    if (!described.type.is_nested()) {
        sdk::append_json_text(to, encoded_name(described.type).append(described.is_required ? " not null" : ""));
    } else if (depth == max_depth) {
        to += "\"json\"";
    } else if (described.type.kind == type_kind::list) {
        to += '[';
        append_notation(to, described.children.front(), depth + 1);
        to += ']';
    } else {
        to += '{';
        append_members(to, described, depth);
        to += '}';
    }
}

}  // namespace

std::string value_type::name() const {
    if (kind == type_kind::object) return "struct";
    if (kind == type_kind::list) return "list";
    if (kind == type_kind::map) return "map";
    const std::string size = std::to_string(width);
    if (kind == type_kind::decimal && width != 0) return "decimal(" + size + "," + std::to_string(scale) + ")";
    if (kind == type_kind::binary && width != 0) return "binary(" + size + ")";
    const auto* const found = std::ranges::find(named_types, value_type{kind, width, scale}, &named_type::type);
    if (found == std::end(named_types)) throw std::logic_error("a type has a width or a scale that its kind does not allow");
    return std::string(found->name);
}

field parse_notation(const sdk::json_value& notation, std::string_view place) {
    return decodable(parse_field(notation, std::string(place), 0));
}

field parse_notation(std::string_view json, std::string_view place) { return decodable(parse_passing_notation(json, place)); }

field parse_passing_notation(std::string_view json, std::string_view place) {
    try {
        return parse_field(sdk::parse_json(json, notation_limits), std::string(place), 0);
    } catch (const sdk::json_error& error) { throw type_error(std::string(place) + " does not hold types in JSON: " + error.what()); }
}

std::string notation_of(const field& root) {
    std::string notation;
    append_notation(notation, root, 0);
    return notation;
}

}  // namespace mqb::types
