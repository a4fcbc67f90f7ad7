// The built-in formats behind the common interface.
#pragma once

#include "formats/format.hpp"

namespace mqb::formats {

std::unique_ptr<format> make_built_in(sdk::host_ref host, const format_options& options);

}  // namespace mqb::formats
