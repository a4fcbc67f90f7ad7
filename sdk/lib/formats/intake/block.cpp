#include "block.hpp"

#include <cstring>

namespace mqb::formats {

std::span<char> block::room() {
    const std::size_t unread = end_ - begin_;
    const bool is_large = capacity_ > large;
    const std::size_t most_unread = is_large ? capacity_ - capacity_ / 8 : capacity_ / 2;
    if (capacity_ < usual_) {
        resize(usual_);
    } else if (unread > most_unread) {
        resize(is_large ? capacity_ + capacity_ / 2 : 2 * capacity_);
    } else if (unread == 0 && capacity_ > 4 * usual_) {
        resize(usual_);
    } else if (capacity_ - end_ < capacity_ - most_unread || (is_large && unread < begin_ / 8)) {
        std::memmove(bytes_.get(), bytes_.get() + begin_, unread);
        begin_ = 0;
        end_ = unread;
    }
    return {bytes_.get() + end_, capacity_ - end_};
}

void block::append(std::string_view text) {
    while (!text.empty()) {
        const std::span<char> to = room();
        const std::size_t size = text.copy(to.data(), to.size());
        filled(size);
        text.remove_prefix(size);
    }
}

void block::trim() {
    const std::size_t rest = end_ - begin_;
    if (capacity_ >= usual_ && rest <= usual_ / 64) resize(rest);
}

void block::resize(std::size_t capacity) {
    auto bytes = std::make_unique_for_overwrite<char[]>(capacity + chunk_padding);
    const std::string_view kept = unread();
    if (!kept.empty()) std::memcpy(bytes.get(), kept.data(), kept.size());
    std::memset(bytes.get() + capacity, 0, chunk_padding);
    bytes_ = std::move(bytes);
    capacity_ = capacity;
    begin_ = 0;
    end_ = kept.size();
}

}  // namespace mqb::formats
