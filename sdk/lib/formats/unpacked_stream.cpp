#include "unpacked_stream.hpp"

#include "codec/broken.hpp"

namespace mqb::formats {

unpacked_stream::unpacked_stream(byte_source& source, codec::compression compression, const std::optional<encryption_config>& encryption)
    : source_(source), encryption_(encryption) {
    if (compression != codec::compression::none) members_.emplace(compression);
}

std::optional<std::size_t> unpacked_stream::read(std::span<char> buffer) {
    try {
        if (members_) return decompress(buffer);
        return read_decrypted(buffer);
    } catch (const codec::broken& error) { throw undecodable(error.what()); }
}

// An envelope can be authenticated only as a whole.
std::string unpacked_stream::decrypt() {
    std::string envelope;
    std::string piece(block::usual, '\0');
    while (const std::size_t size = source_.read_at(envelope.size(), piece)) envelope.append(piece, 0, size);
    if (envelope.empty()) return {};
    std::string plaintext(envelope.size(), '\0');
    plaintext.resize(encryption_->opener().open(envelope, plaintext.data()));
    return plaintext;
}

std::size_t unpacked_stream::read_decrypted(std::span<char> buffer) {
    if (encryption_ && !decrypted_) decrypted_ = decrypt();
    const std::size_t size = decrypted_ ? decrypted_->copy(buffer.data(), buffer.size(), offset_) : source_.read_at(offset_, buffer);
    offset_ += size;
    return size;
}

std::optional<std::size_t> unpacked_stream::decompress(std::span<char> buffer) {
    for (;;) {
        const codec::member_reader::progress progress = members_->read(compressed_.unread(), buffer);
        compressed_.drop(progress.taken);
        if (progress.given > 0) return progress.given;
        if (members_->has_garbage()) throw undecodable("it has data after its last compressed member");
        if (progress.taken > 0) return std::nullopt;
        const std::size_t size = read_decrypted(compressed_.room());
        compressed_.filled(size);
        if (size > 0) continue;
        if (!members_->is_between_members() || !compressed_.unread().empty())
            throw undecodable("it ends inside a compressed member, so it looks truncated");
        return 0;
    }
}

}  // namespace mqb::formats
