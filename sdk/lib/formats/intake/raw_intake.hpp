// The intake of `format: raw`, for an endpoint that can also deliver empty lines.
#pragma once

#include "intake.hpp"

namespace mqb::formats {

std::unique_ptr<intake> make_raw_intake(const format_options& options, bool keeps_empty_lines);

}  // namespace mqb::formats
