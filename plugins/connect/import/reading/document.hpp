// Finds the definitions in a parsed JSON or YAML document.
#pragma once

#include "../node.hpp"
#include "definition.hpp"

namespace mqb::connect_import {

/// In the tree, every scalar is a string and null values are omitted.
void read_document(const std::string& file, const node& document, definitions& result);

}  // namespace mqb::connect_import
