// text_pieces: a text as the pieces that it is made of, which stand elsewhere and outlive it: written once, where it is wanted. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

namespace mqb::core {

class text_pieces {
public:
    // What there is so far, to go back to.
    struct mark {
        std::size_t count = 0, size = 0;
    };
    [[nodiscard]] mark here() const noexcept { return {pieces_.size(), size_}; }
    void back_to(mark m) noexcept {
        pieces_.resize(m.count);
        size_ = m.size;
    }
    void clear() noexcept { back_to({}); }
    void append(std::string_view piece) {
        pieces_.push_back(piece);
        size_ += piece.size();
    }
    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    // `size()` bytes.
    void write(char* to) const noexcept {
        for (const std::string_view piece : pieces_) {
            copy(to, piece.data(), piece.size());
            to += piece.size();
        }
    }

private:
    // Most pieces are short: a call costs more than the bytes.
    static void copy(char* to, const char* from, std::size_t size) noexcept {
        // The first bytes and the last ones, some of which may be the same.
        const auto both_ends = [=]<class Word>(Word first) {
            Word last;
            std::memcpy(&first, from, sizeof first);
            std::memcpy(&last, from + size - sizeof last, sizeof last);
            std::memcpy(to, &first, sizeof first);
            std::memcpy(to + size - sizeof last, &last, sizeof last);
        };
        struct sixteen {
            std::uint64_t words[2];
        };
        if (size > 32)
            std::memcpy(to, from, size);
        else if (size >= 16)
            both_ends(sixteen{});
        else if (size >= 8)
            both_ends(std::uint64_t{});
        else if (size >= 4)
            both_ends(std::uint32_t{});
        else
            for (std::size_t i = 0; i < size; ++i) to[i] = from[i];
    }

    std::vector<std::string_view> pieces_;
    std::size_t size_ = 0;
};

}  // namespace mqb::core
