// The encoding of a file or a stream, and where it is known from.
#pragma once

#include <cstddef>
#include <string>

namespace mqb::formats {

struct text_encoding {
    std::string name;        // empty: neither a byte order mark nor the option `encoding` states one
    bool is_marked = false;  // by a byte order mark

    bool is_stated() const noexcept { return !name.empty(); }
    bool is_utf8() const;
    bool needs_conversion() const { return is_stated() && !is_utf8(); }
    // In bytes: 2 for UTF-16, 4 for UTF-32, and otherwise 1.
    std::size_t unit_size() const;
    // The error for text that is not valid in it.
    std::string why_invalid() const;
};

}  // namespace mqb::formats
