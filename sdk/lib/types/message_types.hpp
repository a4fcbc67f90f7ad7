// Finds the types in a message's metadata.
#pragma once

#include "type.hpp"

#include <mqb/sdk/metadata.hpp>

namespace mqb::types {

// Empty if the message has no types. The last entry counts, so an empty one cancels an earlier one.
inline std::string_view notation_in(sdk::metadata_view metadata) noexcept {
    const auto entry = metadata.get(metadata_key);
    return entry ? entry->value() : std::string_view();
}

}  // namespace mqb::types
