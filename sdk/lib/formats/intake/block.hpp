// Block: what has been read from a file and not yet been taken as records. Grows to hold the longest record, and shrinks again.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "formats/chunk16.hpp"

namespace mqb::formats {

// Behind the unread bytes come chunk_padding more that may be read.
class block {
public:
    static constexpr std::size_t usual = 256 << 10;
    static constexpr std::size_t large = 4 << 20;  // beyond, memory counts for more than moving: it grows by half

    block() = default;
    explicit block(std::size_t usual_size) noexcept : usual_(usual_size) {}

    std::string_view unread() const noexcept { return {bytes_.get() + begin_, end_ - begin_}; }
    void drop(std::size_t size) noexcept { begin_ += size; }
    void clear() noexcept { begin_ = end_ = 0; }

    // Room to read into, at least as much as half of the block, or an eighth of a large one: what is unread is moved only when so
    // much is free for new bytes afterwards. Ends every view of what is unread.
    std::span<char> room();
    void filled(std::size_t size) noexcept { end_ += size; }
    void append(std::string_view text);
    // While the source is idle: frees all but a short rest, until the next room(). Ends every view of what is unread.
    void trim();

private:
    void resize(std::size_t capacity);

    std::unique_ptr<char[]> bytes_;
    std::size_t usual_ = usual;
    std::size_t capacity_ = 0;
    std::size_t begin_ = 0, end_ = 0;
};

}  // namespace mqb::formats
