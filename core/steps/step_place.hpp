// The suffix by which an error names the step that caused it: ` (step "total" at steps[2], routes.yaml:14)`.
// It is part of the text because the steps of plugins pass on only the text of an error. This file alone writes and reads it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace mqb::core {

struct middleware_definition;

// Empty if the step has neither a name nor a line.
[[nodiscard]] std::string step_place_text(const middleware_definition& step);
// Where the suffix begins, or npos.
[[nodiscard]] std::size_t step_place_start(std::string_view error) noexcept;
[[nodiscard]] bool names_step(std::string_view error) noexcept;
// The path in the suffix, such as `steps[2]`. Empty if there is none.
[[nodiscard]] std::string_view step_path_in(std::string_view error) noexcept;

}  // namespace mqb::core
