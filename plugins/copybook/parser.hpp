// Parses the data description entries of a copybook into a tree.
#pragma once

#include "item.hpp"
#include "lexer.hpp"

namespace mqb::copybook {

// The result is a group of level 0 that holds the outermost entries. Throws source_error.
item parse_copybook(std::string_view source);

}  // namespace mqb::copybook
