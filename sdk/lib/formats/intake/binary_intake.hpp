// The intake for the formats `fixed` and `rdw`.
#pragma once

#include "intake.hpp"

namespace mqb::formats {

std::unique_ptr<intake> make_binary_intake(const format_options& settings);

}  // namespace mqb::formats
