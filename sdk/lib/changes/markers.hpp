// Tells a capture's marker from a tombstone, for outputs that ignore markers. It needs no library.
#pragma once

#include "mirror/marker.hpp"

namespace mqb::changes {

inline bool is_marker(sdk::message_view message) {
    return message.text().empty() && message.metadata().get(mirror::marker_key).has_value();
}

}  // namespace mqb::changes
