// Brings the options of a component into the one form that rules and the validation read, and refuses retired names.
#pragma once

#include "host/config/surface/retired_names.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

// Resolves aliases, joined lists, field names and `tls: true`. Nested endpoints and stores stay as they are.
[[nodiscard]] node_ptr normalised_options(const node_ptr& options, const schema& against, const place& where, findings& found,
                                          const option_owner& owner = {});

// Its items with commas between them. A list with other items than scalars is returned as it is, for the validation to report.
[[nodiscard]] node_ptr joined_list(const node_ptr& list);

}  // namespace mqb::config
