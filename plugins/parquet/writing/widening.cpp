#include "writing/widening.hpp"

#include <algorithm>
#include <limits>

namespace mqb::parquet_format {

namespace {

bool is_exact_type(const value_type& type) { return type.is_integer() || type.kind == type_kind::decimal; }

int whole_digits_of(const value_type& type) {
    if (type.kind == type_kind::decimal) return type.width - type.scale;
    if (type.width == 64) return type.kind == type_kind::signed_integer ? 19 : 20;
    if (type.width == 32) return 10;
    return type.width == 16 ? 5 : 3;
}

int signed_bits_of(const value_type& integer) { return integer.kind == type_kind::signed_integer ? integer.width : 2 * integer.width; }

value_type wider_exact_type(const value_type& left, const value_type& right) {
    if (left.is_integer() && right.is_integer()) {
        if (left.kind == right.kind) return {left.kind, std::max(left.width, right.width)};
        const int bits = std::max(signed_bits_of(left), signed_bits_of(right));
        if (bits <= 64) return {type_kind::signed_integer, bits};
    }
    const int scale = std::max(left.scale, right.scale);
    const int digits = std::max(whole_digits_of(left), whole_digits_of(right)) + scale;
    if (digits > max_wide_precision) return {type_kind::string};
    return {type_kind::decimal, digits, scale};
}

value_type wider_of_kind(value_type current, const value_type& stated, bool keeps_range) {
    if (current.kind == type_kind::binary) return {type_kind::binary};
    current.width = std::max(current.width, stated.width);
    if (!keeps_range) current.scale = std::max(current.scale, stated.scale);
    return current;
}

}  // namespace

value_type wider_type(const value_type& current, const value_type& stated, bool keeps_range) {
    constexpr value_type double_type{type_kind::floating, 64};
    if (current == stated || current.kind == type_kind::json) return current;
    if (stated.kind == type_kind::json) return stated;
    if (current.is_nested() || current.kind == type_kind::interval) return current;
    if (stated.kind == type_kind::string) return stated;
    if (is_exact_type(current) && is_exact_type(stated)) return wider_exact_type(current, stated);
    if (current.kind == stated.kind) return wider_of_kind(current, stated, keeps_range);
    if (current.kind == type_kind::floating && is_exact_type(stated)) return double_type;
    if (stated.kind != type_kind::floating || !is_exact_type(current)) return current;
    const bool fits_double = current.is_integer() ? !keeps_range : current.width <= std::numeric_limits<double>::digits10;
    return fits_double ? double_type : current;
}

}  // namespace mqb::parquet_format
