#include "transport/framing.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <algorithm>
#include <memory>

namespace mqb::grpc {

namespace {

constexpr std::size_t frame_prefix_bytes = 5;
constexpr std::size_t min_compressed_bytes = 256;
constexpr int gzip_window_bits = 16 + MAX_WBITS;

using zlib_guard = std::unique_ptr<z_stream, int (*)(z_stream*)>;

z_stream zlib_stream_of(std::string_view input) {
    z_stream stream{};
    stream.next_in = reinterpret_cast<const Bytef*>(input.data());
    stream.avail_in = static_cast<uInt>(input.size());
    return stream;
}

// Appends at most `room` bytes, and returns the result of `step`.
int run_zlib(int (*step)(z_stream*, int), int flush, z_stream& stream, std::string& output, std::size_t room) {
    const std::size_t start = output.size();
    output.resize(start + room);
    stream.next_out = reinterpret_cast<Bytef*>(output.data() + start);
    stream.avail_out = static_cast<uInt>(room);
    const int result = step(&stream, flush);
    output.erase(output.size() - stream.avail_out);
    return result;
}

void append_gzip(std::string& output, std::string_view message) {
    z_stream stream = zlib_stream_of(message);
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window_bits, 8, Z_DEFAULT_STRATEGY) != Z_OK) throw std::bad_alloc();
    const zlib_guard guard(&stream, deflateEnd);
    if (run_zlib(deflate, Z_FINISH, stream, output, deflateBound(&stream, message.size())) != Z_STREAM_END)
        throw framing_error(status_code::internal, "cannot compress a message");
}

}  // namespace

void append_frame(std::string& output, std::string_view message, bool compresses) {
    const std::size_t start = output.size();
    output.append(frame_prefix_bytes, '\0');
    if (compresses && message.size() >= min_compressed_bytes) {
        output[start] = 1;
        append_gzip(output, message);
    } else {
        output += message;
    }
    const std::size_t size = output.size() - start - frame_prefix_bytes;
    for (std::size_t i = 1; i < frame_prefix_bytes; ++i) output[start + i] = static_cast<char>(size >> (32 - 8 * i));
}

std::optional<std::string_view> frame_reader::next() {
    const std::string_view unread = std::string_view(buffer_).substr(position_);
    if (unread.size() < frame_prefix_bytes) return std::nullopt;
    const auto flag = static_cast<unsigned char>(unread[0]);
    if (flag > 1) throw framing_error(status_code::internal, "received data that is not a gRPC message");
    std::size_t size = 0;
    for (const char byte : unread.substr(1, 4)) size = size << 8 | static_cast<unsigned char>(byte);
    check_size(size);
    const std::string_view message = unread.substr(frame_prefix_bytes, size);
    if (message.size() < size) return std::nullopt;
    position_ += frame_prefix_bytes + size;
    if (flag == 0) return message;
    decompress(message);
    return decompressed_;
}

void frame_reader::trim() {
    std::string().swap(decompressed_);
    if (position_ <= unread_bytes()) return;
    buffer_.substr(position_).swap(buffer_);
    position_ = 0;
}

void frame_reader::check_size(std::size_t size) const {
    if (size <= max_message_bytes_) return;
    throw framing_error(status_code::out_of_range,
                        "received a message larger than max_message_bytes (" + std::to_string(max_message_bytes_) + " bytes)");
}

void frame_reader::decompress(std::string_view message) {
    if (!is_gzip_) throw framing_error(status_code::unimplemented, "received a message whose compression is not supported; use gzip");
    z_stream stream = zlib_stream_of(message);
    if (inflateInit2(&stream, gzip_window_bits) != Z_OK) throw std::bad_alloc();
    const zlib_guard guard(&stream, inflateEnd);
    const std::size_t room = std::clamp<std::size_t>(4 * message.size(), 1 << 10, 64 << 10);
    decompressed_.clear();
    int result = Z_OK;
    while (result == Z_OK) {
        result = run_zlib(inflate, Z_NO_FLUSH, stream, decompressed_, room);
        check_size(decompressed_.size());
    }
    if (result != Z_STREAM_END || stream.avail_in != 0)
        throw framing_error(status_code::internal, "received a message with invalid gzip data");
}

}  // namespace mqb::grpc
