// How operators treat strings that look like numbers, booleans or times, and the markers asText(…) and asNumbers(…) that change it.
#pragma once

#include "core/expressions/code.hpp"

#include <functional>
#include <optional>

namespace mqb::core::expressions {

// A marker is no function. The parser gives its rule to the operations inside it, and the innermost marker counts.
enum class string_rule : std::uint8_t {
    standard,   // timestamps are ordered as times, and a comparison that only lacks a conversion fails
    as_text,    // strings are ordered by code point, and are unequal to other types
    as_numbers  // as `standard`, and two numeric strings are ordered as numbers
};

[[nodiscard]] std::optional<string_rule> marker_named(std::string_view name) noexcept;
[[nodiscard]] std::string_view marker_of(string_rule rule) noexcept;

// An operation on which the rule has no effect keeps `standard`.
void set_rule(node& operation, string_rule rule) noexcept;
[[nodiscard]] string_rule rule_of(const node& operation) noexcept;

[[nodiscard]] bool is_ordering(op what) noexcept;
[[nodiscard]] bool is_numeric_text(std::string_view text) noexcept;
// Of an ISO 8601 date and time with an offset. A time without one names no instant.
[[nodiscard]] std::optional<value::moment> instant_of(std::string_view text) noexcept;
// Below 0, 0 or above 0.
[[nodiscard]] int order_strings(std::string_view left, std::string_view right, string_rule rule) noexcept;
// The call that would let `text` equal a value of the kind `other`, such as "number(x)". Null if the text does not look like one.
[[nodiscard]] const char* missing_conversion(std::string_view text, kind other) noexcept;

// The field that an operand passes on unchanged, also through a variable or the left side of `??`. Null for any other operand.
[[nodiscard]] const path* field_behind(const code& program_code, const node& operand);

// The source, with the marker of `rule` around each operation that has no rule yet and that `selects`.
[[nodiscard]] std::string with_markers(const code& program_code, string_rule rule, const std::function<bool(const node&)>& selects);

}  // namespace mqb::core::expressions
