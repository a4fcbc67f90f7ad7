#include "container.hpp"

#include "wire.hpp"

#include <random>

namespace mqb::avro_format {

namespace {

using schema_registry::append_varint;

void append_with_length(std::string& output, std::string_view bytes) {
    append_varint(output, std::ssize(bytes));
    output += bytes;
}

// Readers that split a file search for the marker. A constant one would also occur in a record that holds another Avro file.
std::string sync_marker_for(std::string_view schema, std::string_view first_record) {
    std::seed_seq seed{checksum_of(schema), checksum_of(first_record)};
    std::mt19937 generator(seed);
    std::string marker(sync_marker_bytes, '\0');
    for (char& byte : marker) byte = static_cast<char>(generator());
    return marker;
}

}  // namespace

container::container(sdk::byte_sink sink, block_codec codec, std::string_view schema, std::string_view first_record)
    : sink_(sink), codec_(codec), sync_marker_(sync_marker_for(schema, first_record)) {
    constexpr int metadata_entries = 2;
    std::string header(file_magic);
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
    if (block_.size() >= block_bytes || block_records_ == max_empty_records) end_block();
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
