// The boundaries of binary records, which have a fixed length or start with their length.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "text_buffer.hpp"

namespace mqb::formats {

// A record descriptor word (RDW) is a big-endian length of two bytes, followed by two zero bytes. `_le` reverses all bytes of a prefix.
enum class prefix_kind { rdw, rdw_le, uint16, uint16_le, uint32, uint32_le };

struct record_frame {
    std::size_t fixed_size = 0;  // 0: records have a prefix
    bool length_includes_rdw = true;
    prefix_kind prefix = prefix_kind::rdw;
    std::size_t header_size = 0, footer_size = 0;  // of a file

    std::size_t prefix_size() const noexcept;
    // Why a complete file cannot have this size, or an empty string.
    std::string size_problem(std::uint64_t file_size) const;
    // The size of a record with its prefix, which `bytes` must start with. No value if the prefix is invalid.
    std::optional<std::size_t> stored_size(std::string_view bytes) const noexcept;
    // Returns why the payload cannot be a record, or an empty string after appending it.
    std::string append(std::string_view payload, text_buffer& output) const;

    struct boundary {
        std::uint64_t offset = 0;
        bool is_damaged = false;  // the prefix at `offset` is invalid or unreadable
    };
    // The last record boundary of a file up to `end`, given one at `begin`. With prefixes, this reads the whole range.
    boundary last_boundary(int descriptor, std::uint64_t begin, std::uint64_t end) const;
};

}  // namespace mqb::formats
