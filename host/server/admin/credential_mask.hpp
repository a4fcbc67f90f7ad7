// Hides the credentials that arrive inside messages from whoever inspects them. Stored messages keep them, so that a replay is exact.
#pragma once

#include "host/state/letter.hpp"

namespace mqb::host {

// A copy of a metadata block in which each credential is the string "***".
[[nodiscard]] std::string masked_metadata(std::string_view block);
// The same for the metadata that a dead letter repeats in its source position.
[[nodiscard]] state::letter masked_letter(state::letter record);

}  // namespace mqb::host
