// Recognizes a delete from a database capture by its metadata, for outputs that do not read changes.
#pragma once

#include <mqb/base/operation_keys.hpp>
#include <mqb/sdk/message.hpp>

#include <algorithm>

namespace mqb::support {

inline bool is_captured_delete(sdk::message_view message) {
    for (const sdk::metadata_entry entry : message.metadata()) {
        if (entry.value() != "delete") continue;
        if (std::ranges::contains(base::operation_keys, entry.key())) return true;
    }
    return false;
}

}  // namespace mqb::support
