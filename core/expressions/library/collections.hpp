// collections: what the functions on arrays and objects share.
//
// Values share their parts, so a value can be exponentially larger than its memory, and `reduce` can nest one to any depth. Every
// recursion over a value therefore holds a machine::deeper and reads containers with `elements` or `fields`, which charge steps.
#pragma once

#include "core/expressions/functions.hpp"
#include "core/expressions/library/builder.hpp"
#include "core/expressions/machine.hpp"

namespace mqb::core::expressions::collections {

using library::builder;

inline constexpr std::uint8_t variadic = UINT8_MAX;

[[nodiscard]] std::span<const function> array_functions() noexcept;
[[nodiscard]] std::span<const function> control_functions() noexcept;
[[nodiscard]] std::span<const function> object_functions() noexcept;
[[nodiscard]] std::span<const function> path_functions() noexcept;
[[nodiscard]] std::span<const function> sorting_functions() noexcept;

[[nodiscard]] inline value array_value(std::span<const value> items) noexcept { return value::of(items); }
[[nodiscard]] inline value object_value(std::span<const member> items) noexcept { return value::of(items); }
[[nodiscard]] inline value index_value(std::size_t index) noexcept { return value::of(decimal::of(static_cast<std::int64_t>(index))); }
[[nodiscard]] inline bool is_container(const value& item) noexcept { return item.is_list() || item.is_object(); }

[[nodiscard]] std::span<const value> elements(const call& c, const value& array);
[[nodiscard]] std::span<const member> fields(const call& c, const value& object);
// Null, or a string, bytes, an array or an object of length 0.
[[nodiscard]] bool is_empty_value(const call& c, const value& item);

// Argument i of the call. An error names the argument and its type.
[[noreturn]] void reject_argument(const call& c, std::size_t i, std::string_view expected);
[[nodiscard]] std::span<const value> array_at(const call& c, std::size_t i);
[[nodiscard]] std::span<const member> object_at(const call& c, std::size_t i);
[[nodiscard]] std::string_view string_at(const call& c, std::size_t i);
[[nodiscard]] std::int64_t integer_at(const call& c, std::size_t i);
[[nodiscard]] inline const node& node_at(const call& c, std::size_t i) { return c.by.argument_node(c.at, i); }

// The elements of all arguments.
[[nodiscard]] value concatenate(const call& c);
// For each key, the positions at which it occurs. The groups are in the order of their first position. Keys must not be raw.
[[nodiscard]] std::span<const std::span<const std::size_t>> groups_by_appearance(const call& c, std::span<const value> keys);
// At most `limit` bytes of the text and an ellipsis, as valid UTF-8, for an error message.
[[nodiscard]] std::string abbreviated(std::string_view text, std::size_t limit = 60);

}  // namespace mqb::core::expressions::collections
