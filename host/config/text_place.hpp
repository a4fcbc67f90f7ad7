// Finds a byte of a value's text in the file that it was read from.
#pragma once

#include "host/config/node.hpp"
#include "host/config/text_decoding.hpp"

#include <algorithm>

namespace mqb::config {

// Returns `fallback` if the offset is outside the text, or if the text does not keep the lines of its file.
[[nodiscard]] inline position position_in(const node& value, std::size_t offset, position fallback) {
    if (value.text_start.line == 0 || offset > value.text.size()) return fallback;
    const position inside = position_of(value.text, std::min(offset, value.text.find_last_not_of(" \t\n") + 1));
    return {value.text_start.line + inside.line - 1, value.text_start.column + inside.column - 1, value.text_start.source};
}

}  // namespace mqb::config
