// Compares the versions of plugins and hosts, such as 1.10.0 and 2.0.0-rc.1.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::dropin {

// A missing number is zero. A suffix makes a version earlier, unless it starts with "+". Empty unless both start with a number.
[[nodiscard]] std::optional<std::strong_ordering> compare_versions(std::string_view left, std::string_view right);

// `range` is a version, or comparisons with commas between them, as in ">=1.2, <2". Empty if it is neither.
[[nodiscard]] std::optional<bool> is_in_range(std::string_view version, std::string_view range);

// Why this host cannot use a plugin that states that oldest host, or an empty string. The text does not name the plugin.
[[nodiscard]] std::string fault_in_oldest_host(std::string_view oldest_host);

}  // namespace mqb::dropin
