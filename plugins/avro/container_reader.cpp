#include "container_reader.hpp"

#include "wire.hpp"

#include <algorithm>
#include <utility>

namespace mqb::avro_format {

container_reader::container_reader(sdk::byte_source source, std::size_t max_block_bytes)
    : source_(source), max_block_bytes_(max_block_bytes) {
    if (!file_magic.starts_with(peek(file_magic.size())))
        throw sdk::rejected(
            "this is not an Avro container file, which begins with \"Obj\"; for single records use the `avro` or `schema_registry` step");
    take(file_magic.size());
    read_metadata();
    if (schema_.empty()) throw damage("it has no schema");
    sync_marker_ = take(sync_marker_bytes);
}

void container_reader::read_metadata() {
    for (std::int64_t count = read_long(); count != 0; count = read_long()) {
        if (count < 0) read_long();  // the size of these entries
        for (; count != 0; count += count < 0 ? 1 : -1) {
            const std::string key = read_header_text();
            const std::string value = read_header_text();
            if (key == "avro.schema") schema_ = value;
            if (key == "avro.codec") decompress_ = decompressor_for(value);
        }
    }
}

std::string container_reader::read_header_text() {
    constexpr std::uint64_t max_header_bytes = 32 << 20;
    const std::int64_t size = read_long();
    if (size < 0 || offset_ + static_cast<std::uint64_t>(size) > max_header_bytes) throw damage("its length is negative or above 32 MiB");
    return std::string(take(static_cast<std::size_t>(size)));
}

bool container_reader::advance(std::uint64_t skipped) {
    if (block_.is_truncated) throw truncation(block_.last_record());
    while (offset_ < source_.size()) {
        block_.offset = offset_;
        block_.records_before += std::exchange(block_.count, 0);
        const std::int64_t count = read_long();
        const std::int64_t length = read_long();
        if (count < 0 || count > INT32_MAX || length < 0) throw damage("its count or size is invalid");
        const auto size = static_cast<std::uint64_t>(length);
        block_.count = static_cast<std::uint64_t>(count);
        block_.is_truncated = size + sync_marker_bytes > source_.size() - offset_;
        if (block_.last_record() > skipped) {
            read_block(size);
            return true;
        }
        if (block_.is_truncated) throw truncation(block_.last_record());
        offset_ += size;
        check_marker(take(sync_marker_bytes));
    }
    return false;
}

void container_reader::read_block(std::size_t size) {
    if (std::min<std::uint64_t>(size, source_.size() - offset_) > max_block_bytes_) throw excess();
    const std::string_view bytes = peek(size + sync_marker_bytes);
    offset_ += bytes.size();
    if (!block_.is_truncated) check_marker(bytes.substr(size));
    if (block_.is_truncated && bytes.find(sync_marker_) != std::string_view::npos) throw damage("its size exceeds the file");
    block_.records.clear();
    const block_state state = decompress_(bytes.substr(0, size), max_block_bytes_, block_.records);
    if (state == block_state::too_large) throw excess();
    if (state == block_state::incomplete && bytes.size() >= size) throw damage("it cannot be decompressed, or its checksum is wrong");
    if (block_.count > std::max<std::uint64_t>(block_.records.size(), max_empty_records))
        throw damage("its count is too high for its size");
}

void container_reader::check_marker(std::string_view marker) const {
    if (marker != sync_marker_) throw damage("it does not end with the file's sync marker");
}

sdk::failure container_reader::truncation(std::uint64_t complete_records) const {
    if (sync_marker_.empty()) return sdk::rejected("the file is truncated at byte ", source_.size(), ", inside its header");
    return sdk::rejected("the file is truncated at byte ", source_.size(), ", after record ", complete_records, ", in the block at byte ",
                         block_.offset);
}

sdk::failure container_reader::damage(std::string_view problem) const {
    if (sync_marker_.empty()) return sdk::rejected("the header is damaged at byte ", offset_, ": ", problem);
    return sdk::rejected("the block at byte ", block_.offset, ", after record ", block_.records_before, ", is damaged: ", problem);
}

sdk::failure container_reader::excess() const {
    return sdk::rejected("the block at byte ", block_.offset, " has more than ", max_block_bytes_,
                         " bytes; raise format_options.max_block_bytes");
}

std::int64_t container_reader::read_long() {
    constexpr std::size_t max_bytes = 10;
    const std::string_view bytes = peek(max_bytes);
    schema_registry::wire_reader wire(bytes);
    try {
        const std::int64_t value = wire.varint();
        offset_ += bytes.size() - wire.rest().size();
        return value;
    } catch (const schema_registry::invalid& error) {
        if (bytes.size() < max_bytes) throw truncation(block_.records_before);
        throw damage(error.what());
    }
}

std::string_view container_reader::peek(std::size_t size) {
    constexpr std::size_t min_read_bytes = 256 << 10;
    const std::uint64_t remaining = source_.size() - offset_;
    size = std::min<std::uint64_t>(size, remaining);
    if (offset_ + size > buffer_offset_ + buffer_.size()) {
        buffer_.erase(0, offset_ - buffer_offset_);
        buffer_offset_ = offset_;
        const std::size_t kept = buffer_.size();
        buffer_.resize(std::min<std::uint64_t>(std::max(size, min_read_bytes), remaining));
        source_.read_at(offset_ + kept, buffer_.data() + kept, buffer_.size() - kept);
    }
    return std::string_view(buffer_).substr(offset_ - buffer_offset_, size);
}

std::string_view container_reader::take(std::size_t size) {
    const std::string_view bytes = peek(size);
    if (bytes.size() < size) throw truncation(block_.records_before);
    offset_ += size;
    return bytes;
}

}  // namespace mqb::avro_format
