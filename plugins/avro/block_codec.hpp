// The compression of the blocks of a container file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::avro_format {

// CRC-32.
std::uint32_t checksum_of(std::string_view bytes);

struct block_codec {
    std::string_view name;  // in the header
    std::string (*compress)(std::string_view);
};

// Takes the endpoint's `compression`. Throws bad_config.
block_codec codec_for(std::string_view compression);

enum class block_state { complete, incomplete, too_large };

// Fills `records`, which is empty. A block that is cut off or damaged is incomplete; of the former, `records` is a valid beginning.
using block_decompressor = block_state (*)(std::string_view block, std::size_t max_bytes, std::string& records);

// Takes the name in the header. Throws rejected.
block_decompressor decompressor_for(std::string_view codec);

}  // namespace mqb::avro_format
