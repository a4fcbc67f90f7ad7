// The framing of an Avro object container file: a header, then compressed blocks of encoded records.
#pragma once

#include <mqb/sdk/format.hpp>

namespace mqb::avro_format {

struct block_codec {
    std::string_view name;  // in the header
    std::string (*compress)(std::string_view);
};

// Takes the endpoint's `compression`. Throws bad_config.
block_codec codec_for(std::string_view compression);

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
