// Decrypts and decompresses a source from its start to its end.
#pragma once

#include "codec/member_reader.hpp"
#include "encryption_config.hpp"
#include "intake/block.hpp"
#include "reader.hpp"

namespace mqb::formats {

// Threads: one at a time.
class unpacked_stream {
public:
    // Both references must outlive it.
    unpacked_stream(byte_source& source, codec::compression compression, const std::optional<encryption_config>& encryption);

    // Returns 0 at the end, and no value if stored bytes were consumed without a result, as padding is. Throws undecodable.
    std::optional<std::size_t> read(std::span<char> buffer);

private:
    std::string decrypt();
    std::size_t read_decrypted(std::span<char> buffer);
    std::optional<std::size_t> decompress(std::span<char> buffer);

    byte_source& source_;
    const std::optional<encryption_config>& encryption_;
    std::optional<std::string> decrypted_;
    std::uint64_t offset_ = 0;  // in the decrypted bytes
    std::optional<codec::member_reader> members_;
    block compressed_;
};

}  // namespace mqb::formats
