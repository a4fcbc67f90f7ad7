#include "source_file.hpp"

#include <arrow/buffer.h>

#include <algorithm>
#include <cstring>

namespace mqb::parquet_format::reading {

void source_file::prefetch(std::int64_t offset, std::int64_t length) {
    prefetched_offset_ = offset;
    prefetched_.resize(static_cast<std::size_t>(length));
    source_.read_at(static_cast<std::uint64_t>(offset), prefetched_.data(), prefetched_.size());
}

void source_file::rethrow_source_failure() const {
    if (source_failure_) std::rethrow_exception(source_failure_);
}

arrow::Status source_file::Seek(std::int64_t offset) {
    if (offset < 0 || offset > size()) return arrow::Status::IOError("offset ", offset, " is outside the file");
    offset_ = offset;
    return arrow::Status::OK();
}

arrow::Result<std::int64_t> source_file::Read(std::int64_t length, void* out) {
    length = std::clamp<std::int64_t>(length, 0, size() - offset_);
    if (length == 0) return length;
    const std::int64_t start = offset_ - prefetched_offset_;
    try {
        if (start >= 0 && start + length <= std::ssize(prefetched_))
            std::memcpy(out, prefetched_.data() + start, static_cast<std::size_t>(length));
        else
            source_.read_at(static_cast<std::uint64_t>(offset_), out, static_cast<std::size_t>(length));
    } catch (const sdk::failure& failure) {
        source_failure_ = std::current_exception();
        return arrow::Status::IOError(failure.what());
    }
    offset_ += length;
    return length;
}

arrow::Result<std::shared_ptr<arrow::Buffer>> source_file::Read(std::int64_t length) {
    length = std::clamp<std::int64_t>(length, 0, size() - offset_);
    ARROW_ASSIGN_OR_RAISE(std::shared_ptr<arrow::Buffer> buffer, arrow::AllocateBuffer(length, &pool_));
    ARROW_RETURN_NOT_OK(Read(length, buffer->mutable_data()));
    return buffer;
}

}  // namespace mqb::parquet_format::reading
