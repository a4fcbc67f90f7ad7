// File start: what the first bytes of a file say about the rest: a byte order mark, or that it is something else than text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "formats/record_format.hpp"
#include "formats/text_decoder.hpp"

namespace mqb::formats {

struct file_start {
    bool known = false;    // false: more bytes are needed to tell
    std::size_t skip = 0;  // the mark
    std::string problem;   // not empty: this file cannot be read so
    text_encoding encoding = text_encoding::utf8;
    bool is_undecoded_utf16 = false;
};

// The byte order of text that starts with two Latin characters in UTF-16, which have a zero in every other byte.
std::optional<text_encoding> unmarked_utf16(std::string_view bytes);

// A byte order mark takes precedence over the configured encoding.
file_start look_at_start(std::string_view bytes, bool at_end, record_format format, std::optional<text_encoding> configured = {});

}  // namespace mqb::formats
