// What is known of a value before a message arrives: its type, and what decides how it combines with other values.
#pragma once

#include "types/notation.hpp"

namespace mqb::core::shapes {

using types::type_kind;

// Which members an object has beside the listed ones.
enum class others : std::uint8_t {
    none,      // it is a literal
    unlikely,  // it has the message's types, which may be a partial declaration
    possible,
    typed  // for `check`: it is a value of any kind, whose types the source will give
};

// The default is `unknown`. The kind `null` agrees with every other.
struct shape {
    std::string name = {};
    types::value_type type = {};
    bool is_required = false;
    bool is_written = false;   // a member that certainly exists, though it may be null
    bool is_computed = false;  // the type is not one of the message's
    others rest = others::unlikely;
    std::string number = {};           // the text of a numeric literal
    std::vector<shape> children = {};  // as in types::field
    bool has_unmarked_null = false;    // it may hold a JSON null that its type does not mark

    [[nodiscard]] bool is(type_kind kind) const noexcept { return type.kind == kind; }
    [[nodiscard]] bool is_any_json() const noexcept { return type == types::value_type{type_kind::json}; }
    [[nodiscard]] bool is_mixed() const noexcept { return type.form == types::encoding::mixed; }
    // Null unless this is an object with that member.
    [[nodiscard]] const shape* find(std::string_view member) const noexcept;
    [[nodiscard]] shape* find(std::string_view member) noexcept;
    // Adds or replaces a member of an object.
    shape& put(std::string_view member, shape content);
};

[[nodiscard]] shape from_field(const types::field& described);
[[nodiscard]] types::field to_field(const shape& value);
[[nodiscard]] shape from_literal(std::string_view json);
[[nodiscard]] shape computed(type_kind kind, int width = 0, int scale = 0);
[[nodiscard]] shape empty_object(others rest);
[[nodiscard]] shape list_of(shape element);

[[nodiscard]] shape member_of(const shape& parent, std::string_view name);
[[nodiscard]] shape element_of(const shape& list);
// Of an element or a member that only the message selects.
[[nodiscard]] shape any_child_of(const shape& parent);

// Also in its members and elements.
[[nodiscard]] bool may_lose_json_null(const shape& value);

// The value may be null or absent.
[[nodiscard]] shape nullable(shape value);
// So may everything inside it.
[[nodiscard]] shape thinned(shape value);
// Of a value that is one or the other. Parts on which they disagree are unknown, and mixed if one of them is encoded.
[[nodiscard]] shape either(const shape& first, const shape& second);
[[nodiscard]] shape merged(shape base, const shape& addition, bool is_deep);

}  // namespace mqb::core::shapes
