// Writes plain structs as JSON and reads them back, from one list of their members.
#pragma once

#include <mqb/sdk/json.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <array>

namespace mqb::mirror {

// For an enum, it has the array `names`. For a struct, `members(value, visit)` calls `visit(name, member)` for each member.
template <class Value>
struct json_form;

namespace json_forms {

template <class Value>
concept optional_value = requires(Value value) {
    value.has_value();
};

template <class Value>
concept list_value = requires(Value value) {
    value.emplace_back();
};

template <class Value>
bool is_default(const Value& value) {
    if constexpr (requires { value.empty(); })
        return value.empty();
    else
        return !static_cast<bool>(value);
}

template <class Value>
void write(std::string& json, const Value& value) {
    if constexpr (std::is_same_v<Value, std::string>) {
        sdk::append_json_text(json, value);
    } else if constexpr (std::is_same_v<Value, bool>) {
        json += value ? "true" : "false";
    } else if constexpr (std::is_integral_v<Value>) {
        json += std::to_string(value);
    } else if constexpr (std::is_enum_v<Value>) {
        sdk::append_json_text(json, json_form<Value>::names.at(static_cast<std::size_t>(value)));
    } else if constexpr (optional_value<Value>) {
        if (value) write(json, *value);
    } else if constexpr (list_value<Value>) {
        json += '[';
        for (const auto& item : value) {
            if (json.back() != '[') json += ',';
            write(json, item);
        }
        json += ']';
    } else {
        json += '{';
        json_form<Value>::members(value, [&](std::string_view name, const auto& member) {
            if (is_default(member)) return;
            if (json.back() != '{') json += ',';
            sdk::append_json_text(json, name);
            json += ':';
            write(json, member);
        });
        json += '}';
    }
}

inline void require(bool is_valid, std::string_view name) {
    if (!is_valid) throw std::runtime_error(sdk::join(name, " has an unexpected value"));
}

template <class Value>
void read(const sdk::json_value& json, std::string_view name, Value& value) {
    if constexpr (std::is_same_v<Value, std::string>) {
        require(json.is(sdk::json_kind::text), name);
        value = json.text;
    } else if constexpr (std::is_same_v<Value, bool>) {
        require(json.is(sdk::json_kind::boolean), name);
        value = json.boolean;
    } else if constexpr (std::is_integral_v<Value>) {
        const std::optional<Value> number = json.as_integer<Value>();
        require(number.has_value(), name);
        value = number.value_or(0);
    } else if constexpr (std::is_enum_v<Value>) {
        const auto& names = json_form<Value>::names;
        const auto match = std::find(names.begin(), names.end(), json.text);
        require(match != names.end(), name);
        value = static_cast<Value>(match - names.begin());
    } else if constexpr (optional_value<Value>) {
        read(json, name, value.emplace());
    } else if constexpr (list_value<Value>) {
        require(json.is(sdk::json_kind::array), name);
        for (const sdk::json_value& item : json.items) read(item, name, value.emplace_back());
    } else {
        require(json.is(sdk::json_kind::object), name);
        json_form<Value>::members(value, [&](std::string_view member_name, auto& member) {
            if (const sdk::json_value* const item = json.find(member_name)) read(*item, member_name, member);
        });
    }
}

}  // namespace json_forms

// Omits the members that are zero or empty.
template <class Value>
std::string to_json_form(const Value& value) {
    std::string json;
    json_forms::write(json, value);
    return json;
}

// Ignores unknown members. Throws sdk::rejected, which names `subject`.
template <class Value>
Value from_json_form(std::string_view json, std::string_view subject, sdk::json_limits limits = {}) {
    Value value;
    try {
        json_forms::read(sdk::parse_json(json, limits), "it", value);
    } catch (const std::runtime_error& error) { throw sdk::rejected(subject, " is malformed or from a newer version: ", error.what()); }
    return value;
}

}  // namespace mqb::mirror
