// The intake for the formats `fixed` and `rdw`.
#pragma once

#include "intake.hpp"

namespace mqb::file {

std::unique_ptr<intake> make_binary_intake(const config& settings);

}  // namespace mqb::file
