#include "new_columns.hpp"

#include "sql.hpp"
#include "types/decimal_scale.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/text.hpp>

#include <algorithm>

namespace mqb::clickhouse {

namespace {

constexpr int max_precision = 76;

bool has_known_type(const types::field* declared) {
    return declared != nullptr && declared->type.kind != types::type_kind::unknown && declared->type.kind != types::type_kind::null;
}

// With all digits that its storage has, so that it is seldom widened again.
std::optional<std::string> roomy_decimal(std::int64_t whole_digits, std::int64_t scale) {
    constexpr int usual_precision = 38;
    const std::int64_t precision = std::max<std::int64_t>(whole_digits, 0) + scale;
    if (precision > max_precision) return std::nullopt;
    return sdk::join("Decimal(", precision > usual_precision ? max_precision : usual_precision, ", ", scale, ')');
}

std::string inferred_scalar(const sdk::json_value& value) {
    constexpr std::int64_t min_scale = 18;
    if (value.is(sdk::json_kind::boolean)) return "Bool";
    if (!value.is(sdk::json_kind::number)) return "String";
    if (value.text.find_first_of(".eE") == std::string::npos && value.as_integer<std::int64_t>()) return "Int64";
    const base::decimal_digits number = base::scan_number(value.text).value().digits();
    const std::int64_t scale = -number.exponent <= min_scale ? min_scale : std::max(2 * min_scale, -number.exponent);
    return roomy_decimal(number.whole_digits(), scale).value_or("Float64");
}

std::string declared_scalar(const types::value_type& declared) {
    using logical = types::type_kind;
    const types::value_type type = types::without_negative_scale(declared);
    constexpr int max_fixed_bytes = 256;
    switch (type.kind) {
        case logical::boolean: return "Bool";
        case logical::signed_integer: return sdk::join("Int", type.width);
        case logical::unsigned_integer: return sdk::join("UInt", type.width);
        case logical::floating: return type.width == 64 ? "Float64" : "Float32";
        case logical::decimal:
            return type.width == 0 || type.width > max_precision ? "String" : sdk::join("Decimal(", type.width, ", ", type.scale, ')');
        case logical::binary:
            return type.width == 0 || type.width > max_fixed_bytes ? "String" : sdk::join("FixedString(", type.width, ')');
        case logical::uuid: return "UUID";
        case logical::date: return "Date32";
        case logical::timestamp:
        case logical::local_timestamp: return sdk::join("DateTime64(", type.scale, ", 'UTC')");
        default: return "String";
    }
}

std::string tuple_of(const std::vector<new_column>& elements) {
    std::string list;
    for (const new_column& element : elements) list += sdk::join(list.empty() ? "" : ", ", quoted_name(element.name), ' ', element.type);
    return sdk::join("Tuple(", list, ')');
}

std::string type_name_for(const types::field* declared, const sdk::json_value& value) {
    if (declared == nullptr || !has_known_type(declared)) return sdk::join("Nullable(", inferred_scalar(value), ')');
    const sdk::json_value none;
    if (declared->type.kind == types::type_kind::list)
        return sdk::join("Array(", type_name_for(&declared->children.front(), value.items.empty() ? none : value.items.front()), ')');
    if (declared->type.kind == types::type_kind::map) {
        const types::value_type& key = declared->children.front().type;
        const bool keeps_key = key.is_integer() || key.kind == types::type_kind::uuid || key.kind == types::type_kind::date;
        const std::string element = type_name_for(&declared->children.back(), value.members.empty() ? none : value.members.front().value);
        return sdk::join("Map(", keeps_key ? declared_scalar(key) : "String", ", ", element, ')');
    }
    if (declared->type.kind == types::type_kind::object) {
        const std::vector<new_column> elements = columns_for(declared, value);
        const auto is_reserved = [](const new_column& element) { return element.name.empty() || element.name == "null"; };
        if (!elements.empty() && std::ranges::none_of(elements, is_reserved)) return tuple_of(elements);
    }
    return sdk::join("Nullable(", declared_scalar(declared->type), ')');
}

std::string with_nullability(const column_type& type, const std::string& name) {
    return type.is_nullable ? sdk::join("Nullable(", name, ')') : name;
}

bool is_exact_number(const column_type& type) { return type.kind == type_kind::integer || type.kind == type_kind::decimal; }

std::int64_t whole_digits_of(const column_type& type) {
    return type.kind == type_kind::integer ? std::ssize(type.max_digits) : type.size - type.scale;
}

std::string widened_number(const column_type& current, const column_type& wanted) {
    if (current.kind == type_kind::integer && wanted.kind == type_kind::integer) {
        const bool is_signed = current.is_signed() || wanted.is_signed();
        const auto bits_for = [is_signed](const column_type& type) { return type.is_signed() == is_signed ? type.size : 2 * type.size; };
        const int bits = std::max(bits_for(current), bits_for(wanted));
        return bits > 256 ? current.name : sdk::join(is_signed ? "Int" : "UInt", bits);
    }
    if (whole_digits_of(wanted) <= whole_digits_of(current) && wanted.scale <= current.scale && current.kind == type_kind::decimal)
        return current.name;
    const std::int64_t whole_digits = std::max(whole_digits_of(current), whole_digits_of(wanted));
    return roomy_decimal(whole_digits, std::max(current.scale, wanted.scale)).value_or(current.name);
}

std::string widened_tuple(const column_type& current, const column_type& wanted) {
    std::vector<new_column> elements(current.children.size());
    for (std::size_t index = 0; index < elements.size(); ++index)
        elements[index] = {current.labels[index], with_nullability(current.children[index], current.children[index].name)};
    for (std::size_t index = 0; index < wanted.children.size(); ++index) {
        const column_type& element = wanted.children[index];
        const auto known = static_cast<std::size_t>(std::ranges::find(current.labels, wanted.labels[index]) - current.labels.begin());
        if (known < current.labels.size())
            elements[known].type = widened_type(current.children[known], element);
        else
            elements.push_back({wanted.labels[index], with_nullability(element, element.name)});
    }
    return tuple_of(elements);
}

std::string widened_bare_type(const column_type& current, const column_type& wanted) {
    if (is_exact_number(current) && is_exact_number(wanted)) return widened_number(current, wanted);
    const bool fits_double = (current.kind == type_kind::integer || current.kind == type_kind::floating) && current.size <= 32;
    if (fits_double && wanted.kind == type_kind::floating && wanted.name != current.name) return "Float64";
    if (current.is_named_tuple() && wanted.is_named_tuple()) return widened_tuple(current, wanted);
    if (current.kind != wanted.kind) return current.name;
    if (current.kind == type_kind::date) return "Date32";
    if (current.kind == type_kind::array) return sdk::join("Array(", widened_type(current.children[0], wanted.children[0]), ')');
    if (current.kind == type_kind::map)
        return sdk::join("Map(", current.children[0].name, ", ", widened_type(current.children[1], wanted.children[1]), ')');
    // Nanoseconds end in 2262, which a stored time may exceed.
    if (current.kind != type_kind::timestamp || wanted.scale <= current.scale || wanted.scale > 6) return current.name;
    const std::size_t zone = current.name.find('\'');
    return sdk::join("DateTime64(", wanted.scale, zone == std::string::npos ? ")" : sdk::join(", ", current.name.substr(zone)));
}

}  // namespace

std::vector<new_column> columns_for(const types::field* declared, const sdk::json_value& object) {
    std::vector<new_column> columns;
    const sdk::json_value none;
    const auto add = [&](const std::string& name, const types::field* type, const sdk::json_value& value) {
        if (has_known_type(type) || !value.is(sdk::json_kind::null)) columns.push_back({name, type_name_for(type, value)});
    };
    if (declared != nullptr && declared->type.kind == types::type_kind::object) {
        for (const types::field& member : declared->children) {
            const sdk::json_value* const value = object.find(member.name);
            add(member.name, &member, value != nullptr ? *value : none);
        }
    }
    const bool is_map = declared != nullptr && declared->type.kind == types::type_kind::map;
    for (const sdk::json_member& member : object.members)
        if (declared == nullptr || declared->find(member.name) == nullptr)
            add(member.name, is_map ? &declared->children.back() : nullptr, member.value);
    return columns;
}

std::string widened_type(const column_type& current, const column_type& wanted) {
    return with_nullability(current, widened_bare_type(current, wanted));
}

}  // namespace mqb::clickhouse
