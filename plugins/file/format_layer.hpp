// Makes the names of the format layer visible in this plugin.
#pragma once

#include "formats/record_format.hpp"

namespace mqb::file {
using namespace formats;
}  // namespace mqb::file
