#include "record_types.hpp"

#include "types/notation.hpp"

#include <algorithm>
#include <bit>

namespace mqb::copybook {

namespace {

types::value_type decimal_type(std::size_t digits, int scale) {
    const int precision = static_cast<int>(digits) - std::min(scale, 0);
    return {types::type_kind::decimal, std::max({precision, scale, 1}), std::max(scale, 0)};
}

// Every value of its bytes is read, also beyond the picture.
types::value_type binary_number_type(const item& field) {
    const auto kind = field.format.is_signed ? types::type_kind::signed_integer : types::type_kind::unsigned_integer;
    if (field.format.scale == 0) return {kind, static_cast<int>(8 * std::bit_ceil(field.size))};
    const std::uint64_t largest = UINT64_MAX >> (64 - 8 * field.size + (field.format.is_signed ? 1 : 0));
    return decimal_type(std::to_string(largest).size(), field.format.scale);
}

types::value_type scalar_type(const item& field, float_format floats) {
    if (!field.is_number()) return {types::type_kind::string};
    // A hexadecimal COMP-1 has a wider range than a float.
    if (field.is_float()) return {types::type_kind::floating, field.size == 4 && floats == float_format::ieee ? 32 : 64};
    if (field.is_binary()) return binary_number_type(field);
    const types::value_type exact = decimal_type(field.format.digits, field.format.scale);
    if (exact.scale > 0 || exact.width > 18) return exact;
    return {types::type_kind::signed_integer, exact.width > 9 ? 64 : 32};
}

void add_member_types(const item& entry, const variant_selector& variants, float_format floats, std::vector<types::field>& members) {
    types::field member = types::object_of({});
    for (const item& child : entry.children) {
        if (entry.kind == item_kind::choice && !variants.can_select(child)) continue;
        add_member_types(child, variants, floats, entry.key.empty() ? members : member.children);
    }
    if (entry.key.empty()) return;
    if (entry.kind == item_kind::field) member.type = scalar_type(entry, floats);
    members.push_back(entry.is_table() ? types::list_of(std::move(member)) : std::move(member));
    members.back().name = entry.key;
}

}  // namespace

std::string record_notation(const layout& record, const variant_selector& variants, float_format floats) {
    types::field root = types::object_of({});
    add_member_types(record.root(), variants, floats, root.children);
    return types::notation_of(root);
}

}  // namespace mqb::copybook
