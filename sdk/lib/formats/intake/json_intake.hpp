// The intakes of the JSON formats: envelopes, JSON Lines and arrays.
#pragma once

#include <memory>
#include <string_view>

#include "intake.hpp"

namespace mqb::formats {

// Whether the first line is a JSON object or array that ends with CR, and no line feed follows soon.
bool has_cr_json_lines(std::string_view start);

std::unique_ptr<intake> make_json_intake(const format_options& chosen, const intake_source& source);

}  // namespace mqb::formats
