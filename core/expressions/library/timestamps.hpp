// Functions that parse, convert and format dates and durations with nanosecond resolution.
#pragma once

#include "core/expressions/functions.hpp"

namespace mqb::core::expressions::functions {

[[nodiscard]] std::span<const function> of_timestamps() noexcept;

// Load-time checks of `d`, `tz` and `format`. They only warn, because a route works as long as it never reaches the faulty call.
std::shared_ptr<const void> warn_of_bad_date(const call_site& site);
std::shared_ptr<const void> warn_of_bad_zone(const call_site& site);
std::shared_ptr<const void> warn_of_bad_format(const call_site& site);

}  // namespace mqb::core::expressions::functions
