#include "sealed_blocks.hpp"

#include <algorithm>

#include "codec/broken.hpp"

namespace mqb::file {
namespace {

// An encrypted batch may be so much larger than the longest record.
constexpr std::uint64_t block_reserve = 64 << 20;

}  // namespace

sealed_blocks::sealed_blocks(byte_source& stored, const config& settings)
    : stored_(stored), opener_(settings.encryption->opener()),
      max_block_size_(std::min(settings.max_record_bytes, UINT64_MAX - block_reserve) + block_reserve) {}

std::size_t sealed_blocks::read_at(std::uint64_t /*offset*/, std::span<char> buffer) {
    constexpr std::size_t max_piece = 1 << 20;
    while (unread_from_ == text_.size()) {
        if (open_next()) continue;
        const std::span<char> room = blocks_.room();
        const std::size_t count = stored_.read_at(stored_offset_, room.first(std::min(room.size(), max_piece)));
        blocks_.filled(count);
        stored_offset_ += count;
        if (count > 0) continue;
        if (stored_.size()) check_end();
        if (!blocks_.unread().empty()) waited_at_ = position();
        return 0;
    }
    const std::size_t count = text_.from(unread_from_).copy(buffer.data(), buffer.size());
    unread_from_ += count;
    return count;
}

bool sealed_blocks::open_next() {
    constexpr std::size_t usual_size = 512 << 10;
    const auto damage = [this](const auto&... reason) {
        return undecodable(sdk::join("the encrypted block at byte ", position(), ' ', reason...));
    };
    const std::string_view unread = blocks_.unread();
    if (position() == 0 && !looks_sealed(unread.substr(0, longest_beginning)))
        throw undecodable("it is not encrypted, but `encryption` is configured");
    if (unread.size() < block_head_size) return false;
    const std::uint64_t length = block_size(unread);
    if (length > max_block_size_)
        throw damage("claims to have ", length, " bytes, more than ", max_block_size_, ", which is max_message_bytes plus 64 MiB");
    if (unread.size() - block_head_size < length) return false;
    text_.clear(usual_size);
    unread_from_ = 0;
    try {
        char* const text = text_.room(length);
        text_.written(text + opener_.open(unread.substr(block_head_size, length), text));
    } catch (const codec::broken& error) { throw damage("cannot be read: ", error.what()); }
    blocks_.drop(block_head_size + length);
    return true;
}

void sealed_blocks::check_end() const {
    if (blocks_.unread().empty()) return;
    throw undecodable(sdk::join("it ends inside the encrypted block that begins at byte ", position(), "; the file looks truncated"));
}

}  // namespace mqb::file
