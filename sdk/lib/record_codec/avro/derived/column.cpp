#include "column.hpp"

#include "avro/logical_types.hpp"

#include "types/notation.hpp"

#include <mqb/base/decimal.hpp>

#include <algorithm>

namespace mqb::schema_registry::avro {

namespace {

using types::type_kind;
using types::value_type;

// The nearest type that Avro has and that loses nothing.
value_type storable_type(const value_type& stated) {
    switch (stated.kind) {
        case type_kind::null: return {};
        case type_kind::signed_integer:
        case type_kind::floating: return {stated.kind, std::max(stated.width, 32)};
        case type_kind::unsigned_integer:
            if (stated.width == 64) return {type_kind::decimal, 20};
            return {type_kind::signed_integer, stated.width == 32 ? 64 : 32};
        case type_kind::decimal: return stated.width == 0 ? value_type{type_kind::string} : stated;
        case type_kind::time: return stated.scale > 6 ? value_type{type_kind::string} : stated;
        case type_kind::interval: return {type_kind::object};
        default: return stated;
    }
}

column column_of(const types::field& described, bool keeps_required) {
    column result{.name = described.name, .type = storable_type(described.type)};
    result.is_required = keeps_required && described.is_required && result.type.kind != type_kind::unknown;
    for (const types::field& child : described.children) result.children.push_back(column_of(child, keeps_required));
    if (described.type.kind == type_kind::map) result.children.erase(result.children.begin());
    if (described.type.kind == type_kind::interval)
        for (const char* const unit : {"months", "days", "milliseconds"})
            result.children.push_back({.name = unit, .type = {type_kind::signed_integer, 64}, .is_required = keeps_required});
    return result;
}

number_range range_of(const column& numbers) {
    constexpr int unbounded = number_range::unbounded;
    const value_type& stated = numbers.type;
    if (numbers.is_inferred) return numbers.range;
    if (stated.kind == type_kind::floating) return {unbounded, stated.width, unbounded, 0};
    if (stated.kind == type_kind::decimal) return {unbounded, unbounded, stated.width - stated.scale, stated.scale};
    return stated.width == 32 ? number_range{32, 64, 10, 0} : number_range{64, unbounded, 19, 0};
}

// Returns false and changes nothing if no type holds the range.
bool hold_numbers(column& target, const number_range& range) {
    const int digits = std::max(range.whole_digits + range.scale, target.is_inferred ? 38 : 1);
    if (range.integer_bits <= 64)
        target.type = {type_kind::signed_integer, range.integer_bits};
    else if (range.float_bits <= 64)
        target.type = {type_kind::floating, range.float_bits};
    else if (digits <= types::max_decimal_digits)
        target.type = {type_kind::decimal, digits, range.scale};
    else
        return false;
    target.range = target.is_inferred ? range : number_range{};
    return true;
}

// Returns false if only text holds both types.
bool merge_types(column& target, const column& other) {
    const number_range range = range_of(target).joined(range_of(other));
    target.is_inferred = target.is_inferred && other.is_inferred;
    if (target.is_numeric() && other.is_numeric()) return hold_numbers(target, range);
    if (target.type == other.type) return true;
    const int scale = std::max(target.type.scale, other.type.scale);
    if (target.type.kind != other.type.kind || scale == 9) return false;  // nanoseconds reach only the year 2262
    target.type = {other.type.kind, 0, scale};
    return true;
}

std::optional<std::string> merge_members(column& target, const column& other) {
    std::optional<std::string> conflict;
    for (column& member : target.children)
        if (member.is_required && other.index_of(member.name) == other.children.size()) member.is_required = false;
    std::size_t index = 0;
    for (const column& member : other.children) {
        index = target.index_of(member.name, index);
        if (index == target.children.size()) target.children.push_back({.name = member.name});
        if (auto name = merge(target.children[index], member)) conflict = std::move(name);
    }
    return conflict;
}

std::size_t count_columns(const column& parent) {
    std::size_t count = parent.children.size();
    for (const column& child : parent.children) count += count_columns(child);
    return count;
}

class type_inference {
public:
    explicit type_inference(const column& root) : columns_(count_columns(root)) {}

    void add(column& target, const json::node& value, int depth) {
        if (target.takes_as_null(value)) {
            target.is_required = depth == 0;
            return;
        }
        if (target.type.kind == type_kind::unknown) choose_kind(target, value, depth);
        if (target.type.kind == type_kind::object && value.is_object()) add_members(target, value, depth);
        if (target.type.is_repeated())
            for (const json::node element : value) add(target.children.front(), element, depth + 1);
        if (target.is_inferred && target.is_numeric())
            if (const auto range = number_range::of(value)) hold_numbers(target, target.range.joined(*range));
    }

private:
    void add_child(column& parent, std::string_view name) {
        constexpr std::size_t max_columns = 4096;
        if (++columns_ > max_columns)
            throw invalid(
                "the schema would have more than 4,096 fields; declare an object whose keys vary as a map or as json in a `types` step");
        parent.children.push_back({.name = std::string(name)});
    }

    void choose_kind(column& target, const json::node& value, int depth) {
        target.is_inferred = true;
        if (depth >= types::max_depth)
            target.type = {type_kind::json};
        else if (value.is_number())
            target.type = {type_kind::floating, 64};
        else if (value.is_object() || value.is_array())
            target.type = {value.is_object() ? type_kind::object : type_kind::list};
        else
            target.type = {value.is_string() ? type_kind::string : type_kind::boolean};
        if (target.type.kind == type_kind::list) add_child(target, "element");
    }

    void add_members(column& target, const json::node& object, int depth) {
        std::size_t index = 0;
        for (const json::node member : object) {
            index = target.index_of(member.name, index);
            if (index == target.children.size()) add_child(target, member.name);
            add(target.children[index], member, depth + 1);
        }
        for (column& member : target.children)
            if (member.is_required && !object[member.name].exists()) member.is_required = false;
    }

    std::size_t columns_;
};

}  // namespace

std::optional<number_range> number_range::of(const json::node& value) {
    if (is_non_finite(value.string())) return number_range{unbounded, 64, unbounded, 0};
    if (!value.is_number()) return {};
    const base::scanned_number number = *base::scan_number(value.text);
    const base::decimal_digits digits = number.digits();
    const auto bounded = [](std::int64_t count) { return static_cast<int>(std::clamp<std::int64_t>(count, 0, unbounded)); };
    number_range range{unbounded, unbounded, bounded(digits.whole_digits()), bounded(-digits.exponent)};
    if (!number.is_integer_literal()) {
        if (exact_float<double>(value.text)) range.float_bits = 64;
    } else if (const auto integer = base::parse_integer<std::int64_t>(value.text)) {
        constexpr std::int64_t max_exact = std::int64_t{1} << 53;
        range.integer_bits = 64;
        if (*integer >= -max_exact && *integer <= max_exact) range.float_bits = 64;
    }
    return range;
}

number_range number_range::joined(const number_range& other) const noexcept {
    return {std::max(integer_bits, other.integer_bits), std::max(float_bits, other.float_bits), std::max(whole_digits, other.whole_digits),
            std::max(scale, other.scale)};
}

bool column::is_numeric() const noexcept {
    return type.is_integer() || type.kind == type_kind::floating || type.kind == type_kind::decimal;
}

bool column::takes_as_null(const json::node& value) const noexcept {
    if (value.is_null()) return true;
    if (!value.text.empty() || is_inferred || type.is_nested()) return false;
    return type.kind != type_kind::unknown && type.kind != type_kind::string && type.kind != type_kind::json &&
           type.kind != type_kind::binary;
}

std::size_t column::index_of(std::string_view member, std::size_t expected) const noexcept {
    for (std::size_t index = expected; index < children.size(); ++index)
        if (children[index].name == member) return index;
    return static_cast<std::size_t>(std::ranges::find(children, member, &column::name) - children.begin());
}

column root_column(const types::field& described, bool keeps_required) {
    column root = column_of(described, keeps_required);
    if (root.type.kind == type_kind::unknown || root.type.kind == type_kind::json) root.type = {type_kind::object};
    root.is_required = true;
    return root;
}

std::optional<std::string> merge(column& target, const column& other) {
    const bool is_required = target.is_required && other.is_required;
    const bool is_new = target.type.kind == type_kind::unknown;
    if (is_new) target = other;
    target.is_required = is_required;
    if (is_new || other.type.kind == type_kind::unknown) return {};
    if (!merge_types(target, other)) {
        const auto needs_json = [](const value_type& held) { return held.is_nested() || held.kind == type_kind::json; };
        const type_kind text = needs_json(target.type) || needs_json(other.type) ? type_kind::json : type_kind::string;
        target = {.name = other.name, .type = {text}, .is_required = is_required};
        return target.name;
    }
    if (!target.type.is_repeated()) return merge_members(target, other);
    return merge(target.children.front(), other.children.front()) ? std::optional(target.name) : std::nullopt;
}

void widen(column& root, const json::node& row) { type_inference(root).add(root, row, 0); }

void keep_compatible(column& target, const column& earlier) {
    if (earlier.type.kind == type_kind::unknown) return;
    if (target.type != earlier.type) {
        const bool is_promoted = earlier.type.is_integer() && target.is_numeric() && target.type.kind != type_kind::decimal;
        if (target.type.kind != type_kind::unknown && (!target.is_inferred || is_promoted)) return;
        target = earlier;
        target.is_inferred = false;
        return;
    }
    std::size_t index = 0;
    for (column& child : target.children) {
        index = earlier.index_of(child.name, index);
        if (index < earlier.children.size()) keep_compatible(child, earlier.children[index]);
    }
}

}  // namespace mqb::schema_registry::avro
