#include "core/middlewares/types/shape.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::core::shapes {

namespace {

bool holds_integer(const types::value_type& type, std::string_view number) {
    const auto integer = base::parse_integer<std::int64_t>(number);
    const bool is_signed = type.kind == type_kind::signed_integer;
    if (!integer || (*integer < 0 && !is_signed)) return false;
    if (type.width == 64) return true;
    const std::int64_t limit = std::int64_t{1} << (is_signed ? type.width - 1 : type.width);
    return *integer >= -limit && *integer < limit;
}

bool holds_number(const types::value_type& type, std::string_view number) {
    if (number.empty() || type.form != types::encoding::plain || number.find_first_of("eE") != std::string_view::npos) return false;
    if (type.is_integer()) return holds_integer(type, number);
    number.remove_prefix(std::min(number.find_first_not_of("-0"), number.size()));
    const auto whole_digits = static_cast<int>(std::min(number.find('.'), number.size()));
    const int places = std::max(static_cast<int>(number.size()) - whole_digits - 1, 0);
    if (type.kind == type_kind::floating) return whole_digits + places <= type.width / 5;
    return type.kind == type_kind::decimal && (type.width == 0 || (places <= type.scale && whole_digits <= type.width - type.scale));
}

// Whether `value` needs no other type than that of `holder`.
bool covers(const shape& holder, const shape& value) {
    if (value.is(type_kind::null) || (holder.number.empty() && holds_number(holder.type, value.number))) return true;
    if (holder.rest == others::typed) return !value.number.empty() || !(value.is(type_kind::unknown) || value.is(type_kind::object));
    if (holder.is_any_json()) return value.is_computed;
    return holder.is(type_kind::map) && value.rest == others::none && value.children.empty();
}

// Whether `object` may have an untyped member of this name.
bool may_hide(const shape& object, const shape& member) {
    return object.rest == others::possible || (object.rest == others::unlikely && member.is_computed);
}

// A time with or without `Z` is readable without its type.
bool needs_decoding(const shape& value) {
    const bool is_encoded = value.type.form != types::encoding::plain && value.type.form != types::encoding::utc;
    return is_encoded || std::ranges::any_of(value.children, needs_decoding);
}

bool may_be_json_null(const shape& value) { return value.is_any_json() && (value.is_required || value.has_unmarked_null); }

shape either_object(const shape& first, const shape& second) {
    shape result = empty_object(std::max(first.rest, second.rest));
    for (const shape& member : first.children) {
        const shape* const counterpart = second.find(member.name);
        if (counterpart)
            result.put(member.name, either(member, *counterpart));
        else
            result.put(member.name, may_hide(second, member) ? shape{} : nullable(member));
    }
    for (const shape& member : second.children)
        if (!first.find(member.name)) result.put(member.name, may_hide(first, member) ? shape{} : nullable(member));
    return result;
}

shape either_type(const shape& first, const shape& second) {
    if (covers(first, second)) return first;
    if (covers(second, first)) return second;
    if (first.type.kind != second.type.kind) return {};
    if (first.is(type_kind::object)) return either_object(first, second);
    if (first.is(type_kind::map) && first.children.front().type != second.children.front().type) return {};
    if (!first.type.is_integer() && first.type != second.type) return {};
    shape result = first;
    result.number.clear();
    result.type.width = std::max(first.type.width, second.type.width);
    if (result.type.is_repeated()) result.children.back() = either(first.children.back(), second.children.back());
    return result;
}

shape literal_shape(const sdk::json_value& literal) {
    shape result = computed(type_kind::null);
    switch (literal.kind) {
        case sdk::json_kind::null: break;
        case sdk::json_kind::boolean: return computed(type_kind::boolean);
        case sdk::json_kind::text: return computed(type_kind::string);
        case sdk::json_kind::number:
            result = literal.as_integer<std::int64_t>() ? computed(type_kind::signed_integer, 64) : shape{};
            result.number = literal.text;
            break;
        case sdk::json_kind::array:
            for (const sdk::json_value& item : literal.items) result = either(result, literal_shape(item));
            result = list_of(std::move(result));
            break;
        case sdk::json_kind::object:
            result = empty_object(others::none);
            for (const sdk::json_member& member : literal.members) result.put(member.name, literal_shape(member.value)).is_written = true;
            break;
    }
    result.is_computed = true;
    return result;
}

shape merged_member(const shape& existing, const shape& addition, bool is_deep) {
    const bool is_entered = is_deep && (addition.is(type_kind::object) || addition.is(type_kind::map));
    shape result = is_entered ? merged(existing, addition, true) : addition;
    if (addition.is_written || addition.is_required) return result;
    return either(existing, result);
}

}  // namespace

const shape* shape::find(std::string_view member) const noexcept {
    if (!is(type_kind::object)) return nullptr;
    const auto found = std::ranges::find(children, member, &shape::name);
    return found == children.end() ? nullptr : &*found;
}

shape* shape::find(std::string_view member) noexcept { return const_cast<shape*>(std::as_const(*this).find(member)); }

shape& shape::put(std::string_view member, shape content) {
    content.name = member;
    shape* const existing = find(member);
    if (!existing) return children.emplace_back(std::move(content));
    *existing = std::move(content);
    return *existing;
}

shape from_field(const types::field& described) {
    shape result{described.name, described.type, described.is_required};
    for (const types::field& child : described.children) result.children.push_back(from_field(child));
    return result;
}

types::field to_field(const shape& value) {
    const bool is_null_literal = value.is(type_kind::null) && value.is_computed;
    if (value.is_mixed()) return {value.name, value.type};
    if (is_null_literal || value.is(type_kind::unknown)) return {value.name};
    types::field result{value.name, value.type, value.is_required};
    for (const shape& child : value.children) result.children.push_back(to_field(child));
    return result;
}

shape from_literal(std::string_view json) try { return literal_shape(sdk::parse_json(json)); } catch (const sdk::json_error&) {
    return {};
}

shape computed(type_kind kind, int width, int scale) { return {.type = {kind, width, scale}, .is_computed = true}; }

shape empty_object(others rest) { return {.type = {type_kind::object}, .rest = rest}; }

shape list_of(shape element) {
    shape list{.type = {type_kind::list}};
    list.children.push_back(std::move(element));
    return list;
}

shape member_of(const shape& parent, std::string_view name) {
    if (parent.is_mixed()) return {.type = parent.type};
    if (parent.is(type_kind::map)) return nullable(parent.children.back());
    // `json not null` marks a JSON null in this very message, so its parent exists.
    if (const shape* const member = parent.find(name)) return parent.is_required || member->is_any_json() ? *member : nullable(*member);
    if (parent.rest == others::typed) return empty_object(others::typed);
    return parent.rest == others::none || parent.is(type_kind::null) ? computed(type_kind::null) : shape{};
}

shape element_of(const shape& list) {
    if (list.is_mixed()) return {.type = list.type};
    if (list.rest == others::typed) return empty_object(others::typed);
    return list.is(type_kind::list) ? nullable(list.children.back()) : shape{};
}

shape any_child_of(const shape& parent) {
    if (parent.is(type_kind::map)) return nullable(parent.children.back());
    if (parent.rest != others::none) return element_of(parent);
    shape result = computed(type_kind::null);
    for (const shape& member : parent.children) result = either(result, member);
    return result;
}

bool may_lose_json_null(const shape& value) { return value.has_unmarked_null || std::ranges::any_of(value.children, may_lose_json_null); }

shape nullable(shape value) {
    if (may_be_json_null(value)) value.has_unmarked_null = true;
    value.is_required = false;
    value.is_written = false;
    return value;
}

shape thinned(shape value) {
    if (may_be_json_null(value)) return value;
    for (shape& child : value.children) child = thinned(std::move(child));
    return nullable(std::move(value));
}

shape either(const shape& first, const shape& second) {
    shape result = either_type(first, second);
    result.is_required = first.is_required && second.is_required;
    result.is_written = first.is_written && second.is_written;
    result.is_computed = first.is_computed && second.is_computed;
    if (result.is(type_kind::unknown) && (needs_decoding(first) || needs_decoding(second))) result.type.form = types::encoding::mixed;
    result.has_unmarked_null = result.is(type_kind::unknown) && (may_lose_json_null(first) || may_lose_json_null(second));
    if (!result.is_required && (may_be_json_null(first) || may_be_json_null(second))) result.has_unmarked_null = true;
    return result;
}

shape merged(shape base, const shape& addition, bool is_deep) {
    if (base.is(type_kind::map)) {
        const shape& values = base.children.back();
        if (addition.is(type_kind::map) && !is_deep) return either(base, addition);
        if (base.children.front().is(type_kind::string))
            base.children.back() = merged_member(values, any_child_of(addition), is_deep);
        else
            base = {};
        return base;
    }
    if (base.is_any_json()) return base;
    if (!addition.is(type_kind::object)) return {};
    if (!base.is(type_kind::object)) base = empty_object(others::possible);
    for (shape& member : base.children)
        if (may_hide(addition, member) && !addition.find(member.name)) member = {member.name};
    for (const shape& member : addition.children) {
        const shape* const existing = base.find(member.name);
        base.put(member.name, existing ? merged_member(*existing, member, is_deep) : member);
    }
    base.rest = std::max(base.rest, addition.rest);
    base.is_computed = false;
    base.has_unmarked_null = base.has_unmarked_null || addition.has_unmarked_null;
    return base;
}

}  // namespace mqb::core::shapes
