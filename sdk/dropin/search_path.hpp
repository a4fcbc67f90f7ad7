// Finds out whether a plugin's library makes the dynamic loader look in the working directory, for the host and the conformance suite.
#pragma once

#include <istream>
#include <string>

namespace mqb::dropin {

// Describes the first empty or relative entry of RPATH or RUNPATH, or a library that is needed by a relative path. Empty if there is
// none, or if the file is no 64-bit ELF file. The text does not name the file, and can hold any of its bytes.
[[nodiscard]] std::string fault_in_search_path(std::istream& library);

}  // namespace mqb::dropin
