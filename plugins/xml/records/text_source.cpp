#include "text_source.hpp"

#include <algorithm>

namespace mqb::xml {

namespace {

constexpr std::size_t block_bytes = 64 << 10;

}  // namespace

text_source::text_source(sdk::byte_source file, const std::optional<std::string>& charset)
    : file_(file), transcoder_(charset), may_be_mislabelled_(!charset) {
    read_more();
    std::string_view start = pending_;
    ccsid_ = transcoder_.read_code_page(start);
    pending_.erase(0, pending_.size() - start.size());
    converts_blocks_ = !has_ascii_markup(ccsid_);
}

bool text_source::read_more() {
    const auto size = static_cast<std::size_t>(std::min<std::uint64_t>(block_bytes, file_.size() - offset_));
    pending_ += file_.read_at(offset_, size);
    offset_ += size;
    return size > 0;
}

std::size_t text_source::size_of_whole_characters() const {
    if (ccsid_ == ccsid::utf16_big_endian || ccsid_ == ccsid::utf16_little_endian) {
        const std::size_t size = pending_.size() - pending_.size() % 2;
        if (size == 0) return 0;
        const auto high_byte = static_cast<unsigned char>(pending_[size - (ccsid_ == ccsid::utf16_big_endian ? 2 : 1)]);
        const bool starts_pair = (high_byte & 0xfc) == 0xd8;
        return starts_pair ? size - 2 : size;
    }
    // EBCDIC has double-byte characters between a shift-out and a shift-in.
    const std::size_t shift = pending_.find_last_of("\x0e\x0f");
    if (shift == std::string::npos || pending_[shift] == '\x0f') return pending_.size();
    if (pending_.size() - shift > 16 * block_bytes) throw sdk::rejected("double-byte text does not end within 1 MiB");
    return shift;
}

bool text_source::append_block(std::string& text) {
    const bool has_read = read_more();
    std::string_view block = pending_;
    try {
        if (converts_blocks_) block = block.substr(0, size_of_whole_characters());
        text += converts_blocks_ ? transcoder_.part_to_utf8(block, ccsid_) : block;
    } catch (const sdk::failure& error) { throw sdk::rejected("after byte ", offset_ - pending_.size(), ": ", error.what()); }
    const std::size_t size = block.size();
    pending_.erase(0, size);
    return has_read || size > 0;
}

std::string_view text_source::to_utf8(std::string_view text) {
    if (converts_blocks_ || ccsid_ == ccsid::utf8) return text;
    if (may_be_mislabelled_ && !sdk::is_utf8(text)) may_be_mislabelled_ = false;
    if (may_be_mislabelled_) transcoder_.refuse_mislabelled(text);
    return transcoder_.part_to_utf8(text, ccsid_);
}

}  // namespace mqb::xml
