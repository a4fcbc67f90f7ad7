// The key `edition`, by which a file says that it is in today's language. A route that an earlier release has run needs it once.
#pragma once

#include "host/config/finding.hpp"
#include "host/config/node.hpp"

namespace mqb::config {

// Removes the key from the tree of a file, and returns whether it was there. After an error, the tree is null.
[[nodiscard]] bool take_edition_key(node_ptr& root, findings& to);

}  // namespace mqb::config
