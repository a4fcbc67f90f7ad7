#include "container.hpp"

#include "wire.hpp"

#include <snappy.h>
#include <zlib.h>

#include <random>

namespace mqb::avro_format {

namespace {

using schema_registry::append_varint;

const Bytef* zlib_bytes(std::string_view bytes) { return reinterpret_cast<const Bytef*>(bytes.data()); }

std::uint32_t checksum_of(std::string_view bytes) { return static_cast<std::uint32_t>(crc32_z(0, zlib_bytes(bytes), bytes.size())); }

std::string plain_block(std::string_view records) { return std::string(records); }

// Avro stores the deflate stream without zlib's header and checksum.
std::string deflate_block(std::string_view records) {
    constexpr std::size_t header_bytes = 2;
    constexpr std::size_t checksum_bytes = 4;
    uLongf size = compressBound(records.size());
    std::string stream(size, '\0');
    const int result = compress(reinterpret_cast<Bytef*>(stream.data()), &size, zlib_bytes(records), records.size());
    if (result != Z_OK) throw sdk::retry_later("cannot compress a block: ", zError(result));
    return stream.substr(header_bytes, size - header_bytes - checksum_bytes);
}

std::string snappy_block(std::string_view records) {
    std::string block;
    snappy::Compress(records.data(), records.size(), &block);
    const std::uint32_t checksum = checksum_of(records);
    for (int shift = 24; shift >= 0; shift -= 8) block += static_cast<char>(checksum >> shift);
    return block;
}

void append_with_length(std::string& output, std::string_view bytes) {
    append_varint(output, std::ssize(bytes));
    output += bytes;
}

// Readers that split a file search for the marker. A constant one would also occur in a record that holds another Avro file.
std::string sync_marker_for(std::string_view schema, std::string_view first_record) {
    std::seed_seq seed{checksum_of(schema), checksum_of(first_record)};
    std::mt19937 generator(seed);
    std::string marker(16, '\0');
    for (char& byte : marker) byte = static_cast<char>(generator());
    return marker;
}

}  // namespace

block_codec codec_for(std::string_view compression) {
    if (compression.empty() || compression == "none") return {"null", plain_block};
    if (compression == "gzip") return {"deflate", deflate_block};
    if (compression == "snappy") return {"snappy", snappy_block};
    throw sdk::bad_config("compression: must be none, snappy, or gzip for Avro's deflate codec");
}

container::container(sdk::byte_sink sink, block_codec codec, std::string_view schema, std::string_view first_record)
    : sink_(sink), codec_(codec), sync_marker_(sync_marker_for(schema, first_record)) {
    constexpr int metadata_entries = 2;
    std::string header = "Obj\x01";
    append_varint(header, metadata_entries);
    append_with_length(header, "avro.schema");
    append_with_length(header, schema);
    append_with_length(header, "avro.codec");
    append_with_length(header, codec_.name);
    append_varint(header, 0);
    header += sync_marker_;
    sink_.write(header);
}

void container::add(std::string_view record) {
    constexpr std::size_t block_bytes = 64 << 10;
    block_ += record;
    ++block_records_;
    if (block_.size() >= block_bytes) end_block();
}

void container::end_block() {
    if (block_records_ == 0) return;
    std::string frame;
    append_varint(frame, block_records_);
    append_with_length(frame, codec_.compress(block_));
    frame += sync_marker_;
    sink_.write(frame);
    block_.clear();
    block_records_ = 0;
}

}  // namespace mqb::avro_format
