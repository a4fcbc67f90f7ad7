// The boundaries of binary records, which have a fixed length or start with a record descriptor word (RDW).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "text_buffer.hpp"

namespace mqb::formats {

// An RDW is a big-endian length of two bytes, followed by two zero bytes.
struct record_frame {
    static constexpr std::size_t rdw_size = 4;

    std::size_t fixed_size = 0;  // 0: records have an RDW
    bool length_includes_rdw = true;

    std::size_t prefix_size() const noexcept { return fixed_size == 0 ? rdw_size : 0; }
    // The size of a record with its prefix, which `bytes` must start with. No value if the prefix is invalid.
    std::optional<std::size_t> stored_size(std::string_view bytes) const noexcept;
    // Returns why the payload cannot be a record, or an empty string after appending it.
    std::string append(std::string_view payload, text_buffer& output) const;

    struct boundary {
        std::uint64_t offset = 0;
        bool is_damaged = false;  // the prefix at `offset` is invalid or unreadable
    };
    // The last record boundary of a file up to `end`, given one at `begin`. With RDWs, this reads the whole range.
    boundary last_boundary(int descriptor, std::uint64_t begin, std::uint64_t end) const;
};

}  // namespace mqb::formats
