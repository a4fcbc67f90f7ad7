#include "fingerprint.hpp"

#include <algorithm>
#include <cstring>

#include <endian.h>

#include <mqb/base/fnv.hpp>

namespace mqb::file {
namespace {

std::string_view last_bytes(std::string_view bytes, std::size_t count) noexcept {
    return bytes.substr(bytes.size() - std::min(bytes.size(), count));
}

}  // namespace

sample sample::of(std::string_view bytes) noexcept { return {bytes.size(), base::fnv1a(bytes)}; }

// The terms are independent of each other, so their multiplications overlap. Each depends on its offset, so order counts.
void content_digest::add(std::string_view bytes) noexcept {
    constexpr std::uint64_t multiplier = 0x9e3779b97f4a7c15, salt_step = 0xd6e8feb86659fd93;
    std::uint64_t salt = size / word_bytes * salt_step;
    std::uint64_t total = sum;
    const std::size_t count = bytes.size() / word_bytes;
    for (std::size_t index = 0; index < count; ++index) {
        std::uint64_t word = 0;
        std::memcpy(&word, bytes.data() + (index * word_bytes), word_bytes);
        salt += salt_step;
        word = le64toh(word) ^ salt;
        word = (word ^ (word >> 32U)) * multiplier;
        total += word ^ (word >> 29U);
    }
    sum = total;
    size += count * word_bytes;
}

fingerprint fingerprint::of_head(std::string_view first_bytes) noexcept {
    fingerprint print;
    print.lead = sample::of(first_bytes.substr(0, lead_bytes));
    print.head = sample::of(first_bytes.substr(0, head_bytes));
    print.tail = sample::of({});
    return print;
}

fingerprint fingerprint::at(std::uint64_t new_length, readable_bytes& file) const {
    fingerprint print = *this;
    const std::uint64_t head_size = std::min<std::uint64_t>(new_length, head_bytes);
    if (head.size < head_size || lead.size < std::min<std::uint64_t>(head.size, lead_bytes))
        print = of_head(file.read(0, std::max(head_size, head.size)));
    const std::uint64_t tail_size = std::min<std::uint64_t>(new_length, tail_bytes);
    print.length = new_length;
    print.tail = sample::of(file.read(new_length - tail_size, tail_size));
    print.digest = digest.size <= new_length ? digest : content_digest{};
    return print;
}

void fingerprint::extend_digest(readable_bytes& file) {
    constexpr std::uint64_t max_bytes = 16U << 20U, piece_bytes = 64U << 10U;
    const std::uint64_t end = std::min(length, digest.size + max_bytes);
    while (digest.size + content_digest::word_bytes <= end) {
        const std::string piece = file.read(digest.size, std::min(piece_bytes, end - digest.size));
        if (piece.size() < content_digest::word_bytes) return;
        digest.add(piece);
    }
}

bool fingerprint::is_in(readable_bytes& file) const {
    if (tail.size > 0 && sample::of(file.read(length - tail.size, tail.size)) != tail) return false;
    return head.size == 0 || sample::of(file.read(0, head.size)) == head;
}

bool text_outline::add(std::string_view bytes) {
    head_ += bytes.substr(0, fingerprint::head_bytes - head_.size());
    const std::string_view wanted = bytes.substr(0, length_ - size_);
    has_more_ = has_more_ || wanted.size() < bytes.size();
    if (size_ < digest_size_) {
        undigested_ += wanted.substr(0, digest_size_ - size_);
        digest_.add(undigested_);
        undigested_.erase(0, undigested_.size() - (undigested_.size() % content_digest::word_bytes));
    }
    tail_ += last_bytes(wanted, fingerprint::tail_bytes);
    tail_.erase(0, tail_.size() - std::min(tail_.size(), fingerprint::tail_bytes));
    size_ += wanted.size();
    return !has_more_ || head_.size() < fingerprint::head_bytes;
}

bool text_outline::has_tail(const sample& tail) const noexcept {
    return tail.size == 0 || sample::of(last_bytes(tail_, tail.size)) == tail;
}

fingerprint text_outline::print() const {
    fingerprint print = fingerprint::of_head(head_);
    print.length = size_;
    print.tail = sample::of(tail_);
    return print;
}

}  // namespace mqb::file
