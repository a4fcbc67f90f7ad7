#include "block_codec.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <bzlib.h>
#include <lz4.h>
#include <lzma.h>
#include <snappy-sinksource.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <memory>
#include <span>

namespace mqb::avro_format {

namespace {

const Bytef* zlib_bytes(std::string_view bytes) { return reinterpret_cast<const Bytef*>(bytes.data()); }

std::string snappy_checksum(std::string_view records) {
    const std::uint32_t checksum = checksum_of(records);
    std::string bytes;
    for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(checksum >> shift);
    return bytes;
}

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
    return block + snappy_checksum(records);
}

std::string zstd_block(std::string_view records) {
    std::string block(ZSTD_compressBound(records.size()), '\0');
    const std::size_t size = ZSTD_compress(block.data(), block.size(), records.data(), records.size(), ZSTD_CLEVEL_DEFAULT);
    if (ZSTD_isError(size) != 0) throw sdk::retry_later("cannot compress a block: ", ZSTD_getErrorName(size));
    block.resize(size);
    return block;
}

void require_decompressor(bool is_created) {
    if (!is_created) throw sdk::retry_later("there is not enough memory to decompress a block");
}

struct stream_progress {
    std::size_t unused_bytes;
    bool has_ended;
};

// `decompress` fills the space that it gets, unless the stream ends, is cut off or is damaged.
block_state read_stream(std::size_t max_bytes, std::string& records, const auto& decompress) {
    constexpr std::size_t step_bytes = 128 << 10;
    for (;;) {
        const std::size_t start = records.size();
        records.resize(start + step_bytes);
        const stream_progress progress = decompress(std::span(records).last(step_bytes));
        records.erase(start + step_bytes - progress.unused_bytes);
        if (records.size() > max_bytes) return block_state::too_large;
        if (progress.has_ended) return block_state::complete;
        if (progress.unused_bytes != 0) return block_state::incomplete;
    }
}

// The streams of zlib, bzip2 and xz have the same members. None of them writes to its input.
template <class Stream>
block_state read_zlib_style(Stream& stream, std::string_view block, std::size_t max_bytes, std::string& records, const auto& reaches_end) {
    stream.next_in = reinterpret_cast<decltype(stream.next_in)>(const_cast<char*>(block.data()));
    stream.avail_in = static_cast<unsigned>(block.size());
    return read_stream(max_bytes, records, [&](std::span<char> space) {
        stream.next_out = reinterpret_cast<decltype(stream.next_out)>(space.data());
        stream.avail_out = static_cast<unsigned>(space.size());
        const bool has_ended = reaches_end();
        return stream_progress{stream.avail_out, has_ended};
    });
}

block_state read_plain(std::string_view block, std::size_t /*max_bytes*/, std::string& records) {
    records = block;
    return block_state::complete;
}

block_state read_deflate(std::string_view block, std::size_t max_bytes, std::string& records) {
    z_stream stream{};
    require_decompressor(inflateInit2(&stream, -MAX_WBITS) == Z_OK);
    const std::unique_ptr<z_stream, int (*)(z_stream*)> owner(&stream, inflateEnd);
    return read_zlib_style(stream, block, max_bytes, records, [&] { return inflate(&stream, Z_NO_FLUSH) == Z_STREAM_END; });
}

block_state read_bzip2(std::string_view block, std::size_t max_bytes, std::string& records) {
    bz_stream stream{};
    require_decompressor(BZ2_bzDecompressInit(&stream, 0, 0) == BZ_OK);
    const std::unique_ptr<bz_stream, int (*)(bz_stream*)> owner(&stream, BZ2_bzDecompressEnd);
    int result = BZ_OK;
    return read_zlib_style(stream, block, max_bytes, records, [&] {
        if (result == BZ_OK) result = BZ2_bzDecompress(&stream);  // a failed stream must not be used again
        return result == BZ_STREAM_END;
    });
}

block_state read_xz(std::string_view block, std::size_t max_bytes, std::string& records) {
    constexpr std::uint64_t max_memory = 128 << 20;  // level 9 needs 65 MiB
    lzma_stream stream{};
    require_decompressor(lzma_stream_decoder(&stream, max_memory, 0) == LZMA_OK);
    const std::unique_ptr<lzma_stream, void (*)(lzma_stream*)> owner(&stream, lzma_end);
    return read_zlib_style(stream, block, max_bytes, records, [&] { return lzma_code(&stream, LZMA_RUN) == LZMA_STREAM_END; });
}

block_state read_zstd(std::string_view block, std::size_t max_bytes, std::string& records) {
    const std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> stream(ZSTD_createDCtx(), ZSTD_freeDCtx);
    require_decompressor(stream != nullptr);
    ZSTD_inBuffer input{block.data(), block.size(), 0};
    return read_stream(max_bytes, records, [&](std::span<char> space) {
        ZSTD_outBuffer output{space.data(), space.size(), 0};
        std::size_t result = ZSTD_decompressStream(stream.get(), &output, &input);
        while (result == 0 && input.pos < input.size) result = ZSTD_decompressStream(stream.get(), &output, &input);
        return stream_progress{ZSTD_isError(result) != 0 ? output.size : output.size - output.pos, result == 0};
    });
}

block_state read_snappy(std::string_view block, std::size_t max_bytes, std::string& records) {
    constexpr std::size_t checksum_bytes = 4;
    std::size_t size = 0;
    if (block.size() < checksum_bytes || !snappy::GetUncompressedLength(block.data(), block.size(), &size)) return block_state::incomplete;
    if (size > max_bytes) return block_state::too_large;
    records.resize(size);
    if (snappy::RawUncompress(block.data(), block.size() - checksum_bytes, records.data()))
        return block.ends_with(snappy_checksum(records)) ? block_state::complete : block_state::incomplete;
    snappy::ByteArraySource source(block.data(), block.size());
    snappy::UncheckedByteArraySink sink(records.data());
    records.resize(snappy::UncompressAsMuchAsPossible(&source, &sink));
    return block_state::incomplete;
}

// The specification has no such codec. fastavro writes the size in little-endian order, and then an LZ4 block.
block_state read_lz4(std::string_view block, std::size_t max_bytes, std::string& records) {
    constexpr std::size_t size_bytes = 4;
    if (block.size() < size_bytes) return block_state::incomplete;
    std::size_t size = 0;
    for (std::size_t i = 0; i < size_bytes; ++i) size |= std::size_t{static_cast<unsigned char>(block[i])} << (8 * i);
    if (size > max_bytes) return block_state::too_large;
    block.remove_prefix(size_bytes);
    records.resize(size);
    const int wanted = static_cast<int>(size);
    const int produced = LZ4_decompress_safe_partial(block.data(), records.data(), static_cast<int>(block.size()), wanted, wanted);
    records.resize(static_cast<std::size_t>(std::max(produced, 0)));
    return produced == wanted ? block_state::complete : block_state::incomplete;
}

}  // namespace

std::uint32_t checksum_of(std::string_view bytes) { return static_cast<std::uint32_t>(crc32_z(0, zlib_bytes(bytes), bytes.size())); }

block_codec codec_for(std::string_view compression) {
    if (compression.empty() || compression == "none") return {"null", plain_block};
    if (compression == "gzip") return {"deflate", deflate_block};
    if (compression == "snappy") return {"snappy", snappy_block};
    if (compression == "zstd") return {"zstandard", zstd_block};
    throw sdk::bad_config("compression: must be none, snappy, zstd, or gzip for Avro's deflate codec");
}

block_decompressor decompressor_for(std::string_view codec) {
    if (codec.empty() || codec == "null") return read_plain;
    if (codec == "deflate") return read_deflate;
    if (codec == "snappy") return read_snappy;
    if (codec == "zstandard") return read_zstd;
    if (codec == "bzip2") return read_bzip2;
    if (codec == "xz") return read_xz;
    if (codec == "lz4") return read_lz4;
    throw sdk::rejected("the file has the codec ", sdk::broker::quoted(codec),
                        "; write it with null, deflate, snappy, zstandard, bzip2, xz or lz4");
}

}  // namespace mqb::avro_format
