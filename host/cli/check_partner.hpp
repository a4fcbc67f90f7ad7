// The input of an output's trial in `check --connect`, for an output that reads the options of its route's input.
#pragma once

#include "core/registry.hpp"

namespace mqb::host {

// It describes itself as `placeholder` does. Its consumer keeps an instance of `partner` with these options, which is never connected:
// the input has a trial of its own, which reports its errors and warnings.
[[nodiscard]] std::shared_ptr<core::endpoint_factory> holding_partner(std::shared_ptr<core::endpoint_factory> placeholder,
                                                                      std::shared_ptr<core::endpoint_factory> partner,
                                                                      std::string partner_options);

}  // namespace mqb::host
