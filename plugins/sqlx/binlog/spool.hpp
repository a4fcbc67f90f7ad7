// Holds the events of one transaction: a few megabytes in memory, and more in an unnamed file.
#pragma once

#include "event.hpp"

#include <mqb/sdk/unique_fd.hpp>

namespace mqb::sqlx::binlog {

// All writing precedes all reading. The content is the file's first `file_size_` bytes, followed by `tail_`. Errors: disconnected.
class spool {
public:
    explicit spool(std::string directory = {}, std::size_t memory_bytes = SIZE_MAX) noexcept
        : directory_(std::move(directory)), memory_bytes_(memory_bytes) {}

    void append(const event& entry);
    std::size_t size() const noexcept { return file_size_ + tail_.size(); }
    // Returns to an earlier size.
    void truncate(std::size_t earlier_size);
    // The event is valid until the next call.
    std::optional<event> next();

private:
    void write_tail();
    std::string_view read(std::size_t count);
    void require_io(bool has_succeeded) const;

    std::string directory_, tail_, buffer_;
    std::size_t memory_bytes_;
    std::size_t file_size_ = 0, read_offset_ = 0;
    sdk::unique_fd file_;
};

}  // namespace mqb::sqlx::binlog
