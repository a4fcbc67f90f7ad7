// Decrypts a file of encrypted blocks, each when all of it is there.
#pragma once

#include "codec/opener.hpp"
#include "config.hpp"
#include "formats/intake/block.hpp"
#include "formats/reader.hpp"
#include "formats/text_buffer.hpp"

namespace mqb::file {

// A source without a size may grow. Damage is thrown as undecodable. Threads: one at a time.
class sealed_blocks final : public byte_source {
public:
    sealed_blocks(byte_source& stored, const config& settings);

    std::optional<std::uint64_t> size() override { return std::nullopt; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override;
    bool may_be_copied() const noexcept override { return false; }
    // Throws if the source has ended inside a block.
    void check_end() const;
    // Whether the next block was incomplete at first, so that its writer may have truncated and rewritten it.
    bool has_waited() const noexcept { return waited_at_ == position(); }

private:
    std::uint64_t position() const noexcept { return stored_offset_ - blocks_.unread().size(); }
    // Returns false if the next block is incomplete.
    bool open_next();

    byte_source& stored_;
    codec::opener opener_;
    const std::uint64_t max_block_size_;
    block blocks_;
    std::uint64_t stored_offset_ = 0;
    text_buffer text_;
    std::size_t unread_from_ = 0;  // in text_
    std::uint64_t waited_at_ = UINT64_MAX;
};

}  // namespace mqb::file
