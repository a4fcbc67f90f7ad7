// A copy of a stream that can be read at any offset.
#pragma once

#include <string>

#include <mqb/sdk/unique_fd.hpp>

#include "formats/reader.hpp"

namespace mqb::formats {

// The first `memory_limit` bytes stay in memory, and the rest goes to an unlinked file in TMPDIR. Failures are retryable.
class spool final : public byte_source {
public:
    explicit spool(std::size_t memory_limit) noexcept : memory_limit_(memory_limit) {}

    void append(std::string_view bytes);
    std::optional<std::uint64_t> size() override { return memory_.size() + file_size_; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override;

private:
    const std::size_t memory_limit_;
    std::string memory_;
    sdk::unique_fd file_;
    std::uint64_t file_size_ = 0;
};

}  // namespace mqb::formats
