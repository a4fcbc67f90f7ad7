// Divides the text of a sample into messages.
#pragma once

#include "host/tools/test/written_message.hpp"

namespace mqb::host {

enum class sample_layout {
    lines,       // each line that is not blank is a payload
    json_lines,  // the same, unless the text is a series of indented JSON values
    json,        // JSON values, or one array of them
    unknown      // json if that fits, otherwise lines
};

// Except with `lines`, a record that `tap --json` or `peek --json` has printed stands for the message in it.
// `text` is UTF-8 with LF line ends. Returns at most `limit` messages. Throws std::invalid_argument.
[[nodiscard]] std::vector<written_message> parse_sample(std::string_view text, sample_layout layout, std::size_t limit);

}  // namespace mqb::host
