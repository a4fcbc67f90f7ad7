// dialect_flag: the option --dialect, which applies wherever this process reads route files, also in a reload.
#pragma once

#include "host/config/dialect.hpp"

namespace mqb::host {

// Set while the command line is parsed.
[[nodiscard]] inline config::dialect& dialect_flag() noexcept {
    static config::dialect requested = config::dialect::automatic;
    return requested;
}

}  // namespace mqb::host
