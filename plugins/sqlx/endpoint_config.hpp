// The options of the sqlx endpoint, with the checks that need its inputs and outputs.
#pragma once

#include "capture/settings.hpp"
#include "options/config.hpp"

namespace mqb::sqlx {

struct endpoint_config : config {
    // Throws bad_config.
    void check(std::uint32_t side) const;
    // The same input as a postgres_cdc configuration. Requires `publication`.
    capture_config as_capture() const;
};

}  // namespace mqb::sqlx
