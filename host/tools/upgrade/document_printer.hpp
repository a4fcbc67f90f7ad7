// Prints an edited document. What was not edited keeps its text.
#pragma once

#include "host/tools/upgrade/element.hpp"

namespace mqb::host::upgrade {

// A note follows an entry that has its own line, and otherwise goes above the line. JSON gets no notes.
[[nodiscard]] std::string print_document(const document& edited);

}  // namespace mqb::host::upgrade
