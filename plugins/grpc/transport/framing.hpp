// gRPC's framing: each message follows a compression flag and a length of four bytes.
#pragma once

#include "transport/status.hpp"

#include <optional>
#include <stdexcept>

namespace mqb::grpc {

struct framing_error : std::runtime_error {
    framing_error(status_code status, const std::string& text) : runtime_error(text), code(status) {}
    status_code code;
};

void append_frame(std::string& output, std::string_view message, bool compresses);

// Splits the bytes of a stream into messages. Threads: one at a time.
class frame_reader {
public:
    explicit frame_reader(std::size_t max_message_bytes) : max_message_bytes_(max_message_bytes) {}

    // Takes the header `grpc-encoding`.
    void set_encoding(std::string_view encoding) { is_gzip_ = encoding == "gzip"; }
    void append(std::string_view bytes) { buffer_ += bytes; }
    // The next complete message, which is valid until the reader is changed. Throws framing_error.
    std::optional<std::string_view> next();
    // Frees the memory of the messages that next() has returned.
    void trim();
    void discard() noexcept { position_ = buffer_.size(); }
    std::size_t unread_bytes() const noexcept { return buffer_.size() - position_; }

private:
    void check_size(std::size_t size) const;
    void decompress(std::string_view message);

    std::string buffer_, decompressed_;
    std::size_t position_ = 0;
    std::size_t max_message_bytes_;
    bool is_gzip_ = false;
};

}  // namespace mqb::grpc
