// Proposes small changes to the lines of a file that is not valid YAML. None of them adds or removes a line.
#pragma once

#include "host/config/position.hpp"

#include <string>
#include <vector>

namespace mqb::config::repair {

using source_lines = std::vector<std::string>;

struct text_edit {
    std::string cause;  // empty: the parser's error names it
    std::size_t first;  // the index of the first line that it replaces
    source_lines lines;
};

// The likeliest first. `error` is where the parser has failed.
[[nodiscard]] std::vector<text_edit> text_edits(const source_lines& lines, position error);

// Whether the line is empty or a comment.
[[nodiscard]] bool is_blank(const std::string& line);

}  // namespace mqb::config::repair
