// Reads and merges the responses to the control `tables` (docs/extend/plugin-abi.md). A member of the wrong type counts as absent.
#pragma once

#include <boost/json/value.hpp>

#include <array>
#include <span>
#include <string>
#include <string_view>

namespace mqb::core::table_report {

// A later one prevails in a merge.
inline constexpr std::array<std::string_view, 4> states{"in_step", "in_doubt", "copying", "set_aside"};

// As in "public.orders".
[[nodiscard]] std::string name(const boost::json::value& table);

// Lists each table once, in the order of the names, and always with `schema`, `table`, `state` and `reason`.
[[nodiscard]] boost::json::object merge(std::span<const std::string> responses);

}  // namespace mqb::core::table_report
