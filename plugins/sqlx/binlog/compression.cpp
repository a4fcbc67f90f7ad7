#include "compression.hpp"

#include <zlib.h>
#include <zstd.h>
#include <memory>

namespace mqb::sqlx::binlog {

namespace {

constexpr std::size_t max_event_size = std::size_t{1} << 30;  // the servers' largest packet

std::string_view zstd_payload(std::string_view body) {
    constexpr std::uint64_t algorithm_field = 2, zstd_algorithm = 0;
    byte_reader input(body);
    while (const std::uint64_t field = input.packed()) {
        byte_reader content(input.packed_bytes());
        require_valid(field != algorithm_field || content.packed() == zstd_algorithm, "compression algorithm");
    }
    return input.rest();
}

// Returns the number of bytes that the complete events have.
std::size_t visit_complete_events(std::string_view bytes, const event& outer, const std::function<void(const event&)>& visit) {
    byte_reader input(bytes);
    while (input.rest().size() >= event_header::encoded_size) {
        event inner{event_header::parse(input.rest()), {}};
        require_valid(inner.size <= max_event_size && inner.type != outer.type, "compressed event");
        if (inner.size > input.rest().size()) break;
        inner.body = input.bytes(inner.size).substr(event_header::encoded_size);
        inner.size = outer.size;
        inner.end_offset = outer.end_offset;
        visit(inner);
    }
    return bytes.size() - input.rest().size();
}

}  // namespace

std::string inflate_block(std::string_view block) {
    constexpr unsigned method_bits = 0xf0, zlib_method = 0x80, without_wrapper = 8, size_bits = 7;
    constexpr std::size_t max_deflate_ratio = 1032;
    byte_reader input(block);
    const unsigned header = input.byte();
    const std::size_t size = input.big(header & size_bits);
    require_valid((header & method_bits) == zlib_method, "compression algorithm");
    require_valid(size <= std::min(max_event_size, max_deflate_ratio * block.size()), "uncompressed size");
    std::string plain(size, '\0');
    z_stream stream{};
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.rest().data()));
    stream.avail_in = static_cast<uInt>(input.rest().size());
    stream.next_out = reinterpret_cast<Bytef*>(plain.data());
    stream.avail_out = static_cast<uInt>(size);
    if (inflateInit2(&stream, (header & without_wrapper) != 0 ? -MAX_WBITS : MAX_WBITS) != Z_OK) throw std::bad_alloc();
    const int result = inflate(&stream, Z_FINISH);
    inflateEnd(&stream);
    require_valid(result == Z_STREAM_END && stream.avail_out == 0, "compressed block");
    return plain;
}

void expand_transaction(const event& compressed, const std::function<void(const event&)>& visit) {
    constexpr std::size_t step = 16 << 10;
    const std::string_view payload = zstd_payload(compressed.body);
    const std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context(ZSTD_createDCtx(), ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    ZSTD_inBuffer input{payload.data(), payload.size(), 0};
    std::string plain;
    for (bool has_more = true; has_more;) {
        plain.resize(plain.size() + step);
        ZSTD_outBuffer output{plain.data(), plain.size(), plain.size() - step};
        require_valid(ZSTD_isError(ZSTD_decompressStream(context.get(), &output, &input)) == 0, "compressed transaction");
        has_more = input.pos < input.size || output.pos == output.size;
        plain.resize(output.pos);
        plain.erase(0, visit_complete_events(plain, compressed, visit));
    }
    require_valid(plain.empty(), "compressed transaction");
}

}  // namespace mqb::sqlx::binlog
