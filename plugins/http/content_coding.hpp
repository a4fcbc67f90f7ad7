// Compression of HTTP bodies.
#pragma once

#include "codec/compressor.hpp"
#include "codec/member_reader.hpp"

#include <array>

namespace mqb::http {

// For the value of Content-Encoding. Nothing if it is not supported.
std::optional<codec::compression> coding_named(std::string_view name) noexcept;
// For the value of Accept-Encoding.
codec::compression preferred_coding(std::string_view accepted) noexcept;

// Threads: one at a time.
class body_encoder {
public:
    std::string compress(codec::compression kind, std::string_view body);

private:
    std::array<std::unique_ptr<codec::compressor>, 4> compressors_;  // by kind
};

// Decompresses a body in steps of bounded size. Its functions throw codec::broken.
class body_decoder {
public:
    explicit body_decoder(codec::compression kind);

    // Consumes part of `from` and appends at most `most` bytes. False if it needs more input.
    bool read(std::string_view& from, std::string& to, std::size_t most);
    // After the whole body, with the bytes that read() has left.
    void check_end(std::string_view rest) const;

private:
    codec::member_reader reader_;
};

}  // namespace mqb::http
