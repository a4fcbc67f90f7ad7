// The framing of an Avro object container file: a header, then compressed blocks of encoded records.
#pragma once

#include "block_codec.hpp"

#include <mqb/sdk/format.hpp>

namespace mqb::avro_format {

inline constexpr std::string_view file_magic = "Obj\x01";
inline constexpr std::size_t sync_marker_bytes = 16;
// Limits a block whose records take no bytes.
inline constexpr std::int64_t max_empty_records = 1 << 24;

// The same schema and records give the same bytes, because the name of an object may contain its checksum.
class container {
public:
    // Writes the header.
    container(sdk::byte_sink sink, block_codec codec, std::string_view schema, std::string_view first_record);

    void add(std::string_view record);
    void end_block();
    [[nodiscard]] std::size_t buffered() const noexcept { return block_.size(); }

private:
    sdk::byte_sink sink_;
    block_codec codec_;
    std::string sync_marker_;
    std::string block_;
    std::int64_t block_records_ = 0;
};

}  // namespace mqb::avro_format
