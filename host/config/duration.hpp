// Durations as route files write them.
#pragma once

#include "core/result.hpp"
#include "host/config/schema.hpp"

namespace mqb::config {

// In the largest unit that divides it, such as "90s".
[[nodiscard]] std::string duration_spelling(std::int64_t milliseconds);

// The duration as a count of `unit_ms`, in which the schema's range is given too. It must be a multiple of `step_ms`.
[[nodiscard]] core::result<std::int64_t> read_duration_option(std::string_view text, const schema& option, std::int64_t unit_ms,
                                                              std::int64_t step_ms);

// In milliseconds. None unless the option is a duration and the text is a valid value for it.
[[nodiscard]] std::optional<std::int64_t> milliseconds_of(std::string_view text, const schema& option);

// The option's default in JSON, with a unit if it is a duration. Empty if it has none.
[[nodiscard]] std::string written_default(const schema& option);

}  // namespace mqb::config
