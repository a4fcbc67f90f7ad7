// Rewrites a translated route for edition 2. The translators write the plugins' own options, which is edition 1.
#pragma once

#include "node.hpp"

namespace mqb::connect_import {

/// Uses the common names, and pins each default with which the route would differ from its connector.
/// tests/connect_editions_test.py lists the defaults that are left to change.
void rewrite_in_edition_2(node& route_entry);

}  // namespace mqb::connect_import
