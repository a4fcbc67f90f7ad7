#include "long_record.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include <mqb/base/files.hpp>

#include "formats/reader.hpp"

namespace mqb::formats {

long_record::long_record(bool may_use_file) : file_(may_use_file ? base::temporary_file(base::temporary_directory()) : -1) {}

void long_record::append(std::string_view bytes) {
    if (bytes.empty()) return;
    if (file_ && pieces_.empty() && base::write_all(file_.get(), bytes) == 0)
        file_size_ += bytes.size();
    else
        pieces_.emplace_back(bytes);
}

std::string long_record::take_piece() {
    constexpr std::uint64_t max_piece = 1 << 20;
    std::string piece;
    if (taken_size_ == file_size_) {
        if (pieces_.empty()) return piece;
        piece = std::move(pieces_.front());
        pieces_.pop_front();
        return piece;
    }
    piece.resize(std::min(file_size_ - taken_size_, max_piece));
    for (;;) {
        const ssize_t count = ::pread(file_.get(), piece.data(), piece.size(), static_cast<off_t>(taken_size_));
        const int error = count < 0 ? errno : EIO;
        if (error == EINTR) continue;
        if (count <= 0) throw undecodable("the copy of a long record in TMPDIR cannot be read: " + std::generic_category().message(error));
        piece.resize(static_cast<std::size_t>(count));
        taken_size_ += piece.size();
        return piece;
    }
}

}  // namespace mqb::formats
