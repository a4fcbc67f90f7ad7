#include "spool.hpp"

#include <mqb/base/files.hpp>

#include <cstring>
#include <filesystem>

namespace mqb::sqlx::binlog {

void spool::append(const event& entry) {
    constexpr std::size_t max_tail_size = 4 << 20;
    const event_header& header = entry;
    tail_.append(reinterpret_cast<const char*>(&header), sizeof header);
    append_little(tail_, entry.body.size(), 4);
    tail_ += entry.body;
    if (tail_.size() > std::min(max_tail_size, memory_bytes_)) write_tail();
}

void spool::truncate(std::size_t earlier_size) {
    file_size_ = std::min(file_size_, earlier_size);
    tail_.resize(earlier_size - file_size_);
}

std::optional<event> spool::next() {
    if (read_offset_ == size()) return {};
    event_header header;
    byte_reader prefix(read(sizeof header + 4));
    std::memcpy(&header, prefix.bytes(sizeof header).data(), sizeof header);
    return event{header, read(prefix.little(4))};
}

void spool::write_tail() {
    if (!file_) {
        std::error_code ignored;
        if (directory_.empty()) directory_ = base::temporary_directory();
        std::filesystem::create_directories(directory_, ignored);
        file_ = sdk::unique_fd(base::temporary_file(directory_, "transaction."));
        require_io(static_cast<bool>(file_));
    }
    for (std::size_t done = 0; done < tail_.size();) {
        const ssize_t written = ::pwrite(file_.get(), tail_.data() + done, tail_.size() - done, static_cast<off_t>(file_size_ + done));
        require_io(written > 0);
        done += static_cast<std::size_t>(written);
    }
    file_size_ += tail_.size();
    tail_.clear();
}

// No event is divided between the file and the tail.
std::string_view spool::read(std::size_t count) {
    const std::size_t offset = std::exchange(read_offset_, read_offset_ + count);
    if (offset >= file_size_) return std::string_view(tail_).substr(offset - file_size_, count);
    buffer_.resize(count);
    require_io(::pread(file_.get(), buffer_.data(), count, static_cast<off_t>(offset)) == static_cast<ssize_t>(count));
    return buffer_;
}

void spool::require_io(bool has_succeeded) const {
    if (!has_succeeded)
        throw sdk::disconnected("cannot buffer a large transaction in '", directory_, "': ", std::generic_category().message(errno));
}

}  // namespace mqb::sqlx::binlog
