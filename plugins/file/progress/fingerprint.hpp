// Identifies the first bytes of a file's content, so that they are recognized in that file later, in a copy or in a compressed form.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::file {

class readable_bytes {
public:
    virtual ~readable_bytes() = default;
    // Returns fewer bytes where the file ends.
    virtual std::string read(std::uint64_t offset, std::size_t size) = 0;
};

// The checksum of a range of bytes.
struct sample {
    std::uint64_t size = 0, sum = 0;

    static sample of(std::string_view bytes) noexcept;
    [[nodiscard]] bool begins(std::string_view bytes) const noexcept { return size == 0 || of(bytes.substr(0, size)) == *this; }
    bool operator==(const sample&) const = default;
};

// A checksum of the first `size` bytes that can be continued from its saved value. It takes whole words.
struct content_digest {
    static constexpr std::uint64_t word_bytes = 8;
    std::uint64_t size = 0, sum = 0;

    // `bytes` begin at `size`. An incomplete last word is left out.
    void add(std::string_view bytes) noexcept;
    bool operator==(const content_digest&) const = default;
};

struct fingerprint {
    // The tail must span whole records, because wide CSV files share their header and often the ends of their rows.
    static constexpr std::size_t lead_bytes = 16, head_bytes = 1024, tail_bytes = 4096;

    std::uint64_t length = 0;
    sample lead;  // recognizes a copy that is shorter than the head
    sample head;  // may reach beyond `length`
    sample tail;  // ends at `length`
    content_digest digest;

    static fingerprint of_head(std::string_view first_bytes) noexcept;
    // The same content up to another length. The caller checks afterwards that the file was not truncated meanwhile.
    [[nodiscard]] fingerprint at(std::uint64_t new_length, readable_bytes& file) const;
    // Continues the digest towards `length`, by a bounded number of bytes.
    void extend_digest(readable_bytes& file);
    // Compares the head and the tail.
    [[nodiscard]] bool is_in(readable_bytes& file) const;
    bool operator==(const fingerprint&) const = default;
};

// Collects what a fingerprint is compared with, from text that can only be read from its beginning.
class text_outline {
public:
    text_outline(std::uint64_t length, std::uint64_t digest_size) noexcept : length_(length), digest_size_(digest_size) {}

    // Returns false once it has seen a byte beyond `length`, and needs no more.
    bool add(std::string_view bytes);
    [[nodiscard]] bool has_same_goal(const text_outline& other) const noexcept {
        return length_ == other.length_ && digest_size_ == other.digest_size_;
    }

    [[nodiscard]] std::uint64_t size() const noexcept { return size_; }  // at most `length`
    [[nodiscard]] bool has_more() const noexcept { return has_more_; }
    [[nodiscard]] std::string_view head() const noexcept { return head_; }
    [[nodiscard]] const content_digest& digest() const noexcept { return digest_; }
    [[nodiscard]] bool has_tail(const sample& tail) const noexcept;
    [[nodiscard]] fingerprint print() const;

private:
    std::uint64_t length_, digest_size_;
    std::uint64_t size_ = 0;
    bool has_more_ = false;
    std::string head_, tail_;
    std::string undigested_;
    content_digest digest_;
};

}  // namespace mqb::file
