// padded: a text as the file plugin reads it, in memory of just the size that it and its padding have, so that a sanitizer sees a step too far.
#pragma once

#include "formats/chunk16.hpp"

#include <cstring>
#include <memory>
#include <string_view>

struct padded {
    explicit padded(std::string_view text) : bytes(new char[text.size() + mqb::formats::chunk_padding]), size(text.size()) {
        if (size != 0) std::memcpy(bytes.get(), text.data(), size);
        std::memset(bytes.get() + size, '"', mqb::formats::chunk_padding);
    }
    std::string_view text() const { return {bytes.get(), size}; }
    std::unique_ptr<char[]> bytes;
    std::size_t size;
};
