// Reads the records of one complete file, object or body, in any format.
#pragma once

#include <optional>
#include <span>
#include <stdexcept>
#include <vector>

#include "batch_limits.hpp"
#include "codec/compression.hpp"

namespace mqb::formats {

// The rest of the file cannot be read. The text does not name the file.
struct undecodable : std::runtime_error {
    using runtime_error::runtime_error;
};

// Puts the name of a file before such a text, or in place of its "it".
inline std::string with_subject(std::string_view subject, std::string_view problem) {
    return problem.starts_with("it ") ? sdk::join(subject, problem.substr(2)) : sdk::join(subject, ": ", problem);
}

// The bytes as they are stored. What its functions throw reaches the reader's caller unchanged.
class byte_source {
public:
    virtual ~byte_source() = default;

    // No value: a stream, which is read once from start to end.
    virtual std::optional<std::uint64_t> size() = 0;
    // Reads at least one byte, or returns 0 at the end. Built-in formats read from 0 without gaps. A plugin may skip forwards, and
    // with `needs_ranged_reads` also backwards.
    virtual std::size_t read_at(std::uint64_t offset, std::span<char> buffer) = 0;
    // Whether a built-in format may keep a long record in a temporary file.
    virtual bool may_be_copied() const noexcept { return true; }
};

// Borrows its bytes.
class memory_source final : public byte_source {
public:
    explicit memory_source(std::string_view bytes) noexcept : bytes_(bytes) {}

    std::optional<std::uint64_t> size() override { return bytes_.size(); }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override {
        return offset < bytes_.size() ? bytes_.copy(buffer.data(), buffer.size(), offset) : 0;
    }
    bool may_be_copied() const noexcept override { return false; }

private:
    std::string_view bytes_;
};

struct read_settings {
    std::string name;            // for warnings and rejections, and for `compression: auto`
    std::uint64_t position = 0;  // 0, or that of the record after which reading continues
    std::uint64_t lane = 0;
    codec::compression detected_compression = codec::compression::none;  // of detect_compression(); it replaces the configured one
    std::string_view line_key{};  // if set, a built-in text format puts the line on which each record ends into this metadata
};

// Threads: one at a time.
class reader {
public:
    virtual ~reader() = default;

    // Adds messages until the batch is full or a time slice has expired, which may be before the first. Returns true at the end.
    // A malformed record is added with add_broken(). `positions` gets one more entry for each message.
    // Throws undecodable, sdk::failure and what the source throws. The messages added until then are valid, and the reader is unusable.
    virtual bool read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions = nullptr) = 0;
};

}  // namespace mqb::formats
