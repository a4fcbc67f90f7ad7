// Counts the values that an output leaves out where its protocol has room for only one value of a name.
#pragma once

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::support {

inline constexpr std::string_view repeated_name_reason = "the name is repeated, and the target keeps only its last value";

// For an entry of `message` that would become a field: whether a later entry takes that field. If its value differs, this one is counted.
inline bool is_replaced_field(sdk::message_view message, const sdk::metadata_entry& entry, sdk::broker::omissions& left_out) {
    const std::optional<sdk::metadata_entry> last = message.metadata().get(entry.key());
    if (!last || last->key().data() == entry.key().data()) return false;
    if (last->value() != entry.value()) left_out.add(entry.key(), repeated_name_reason);
    return true;
}

}  // namespace mqb::support
