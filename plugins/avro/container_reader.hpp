// Reads the header and the blocks of an Avro object container file, from front to back.
#pragma once

#include "container.hpp"

namespace mqb::avro_format {

struct record_block {
    std::uint64_t offset = 0;          // in the file
    std::uint64_t records_before = 0;  // in earlier blocks
    std::uint64_t count = 0;
    std::string records;
    bool is_truncated = false;  // the file ends inside it, so `records` may hold fewer than `count`

    [[nodiscard]] std::uint64_t last_record() const noexcept { return records_before + count; }
};

// Every function throws sdk::rejected for a malformed file. Threads: one at a time.
class container_reader {
public:
    // Reads the header.
    container_reader(sdk::byte_source source, std::size_t max_block_bytes);

    [[nodiscard]] const std::string& schema() const noexcept { return schema_; }
    [[nodiscard]] const record_block& block() const noexcept { return block_; }
    // Goes on to the block that has the record after the first `skipped` of the file. Returns false at the end of the file.
    bool advance(std::uint64_t skipped);

    [[nodiscard]] sdk::failure truncation(std::uint64_t complete_records) const;
    [[nodiscard]] sdk::failure damage(std::string_view problem) const;

private:
    void read_metadata();
    std::string read_header_text();
    void read_block(std::size_t size);
    void check_marker(std::string_view marker) const;
    [[nodiscard]] sdk::failure excess() const;
    std::int64_t read_long();
    // Both views are valid until the next read. The first is shorter at the end of the file.
    std::string_view peek(std::size_t size);
    std::string_view take(std::size_t size);

    sdk::byte_source source_;
    std::size_t max_block_bytes_;
    std::uint64_t offset_ = 0;  // of the next byte; never before `buffer_offset_` or after the end
    std::uint64_t buffer_offset_ = 0;
    std::string buffer_;
    std::string schema_;
    std::string sync_marker_;  // empty while the header is read
    block_decompressor decompress_ = decompressor_for("null");
    record_block block_;
};

}  // namespace mqb::avro_format
