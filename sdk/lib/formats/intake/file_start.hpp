// File start: what the first bytes of a file say about the rest: a byte order mark, or that it is something else than text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "formats/record_format.hpp"
#include "formats/text_encoding.hpp"

namespace mqb::formats {

struct file_start {
    bool known = false;    // false: more bytes are needed to tell
    std::size_t skip = 0;  // the mark
    std::string problem;   // not empty: this file cannot be read so
    text_encoding encoding = {};
};

// The name of UTF-16 or UTF-32 with its byte order, if the zeros of the first bytes suggest it; otherwise empty. It is only for errors.
std::string_view apparent_wide_encoding(std::string_view bytes);

// A byte order mark takes precedence over the configured encoding.
file_start look_at_start(std::string_view bytes, bool at_end, record_format format, const std::optional<std::string>& configured = {});

}  // namespace mqb::formats
