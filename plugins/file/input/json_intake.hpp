// The intakes of the JSON formats: envelopes, JSON Lines and arrays.
#pragma once

#include <memory>

#include "intake.hpp"

namespace mqb::file {

std::unique_ptr<intake> make_json_intake(const config& chosen);

}  // namespace mqb::file
