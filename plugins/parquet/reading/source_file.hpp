// Presents an endpoint's byte source to Arrow as a file.
#pragma once

#include <mqb/sdk/format.hpp>

#include <arrow/io/interfaces.h>
#include <arrow/result.h>

#include <exception>

namespace mqb::parquet_format::reading {

// Threads: only the one that called the plugin, so Arrow's asynchronous functions must not be used.
class source_file final : public arrow::io::RandomAccessFile {
public:
    source_file(sdk::byte_source source, arrow::MemoryPool& pool) : source_(source), pool_(pool) {}

    // Fetches a range with one request, and serves later reads within it from memory.
    void prefetch(std::int64_t offset, std::int64_t length);
    // Arrow turns a failure of the source into an error of its own, which would look like a damaged file.
    void rethrow_source_failure() const;
    std::int64_t size() const noexcept { return static_cast<std::int64_t>(source_.size()); }

    arrow::Status Close() override { return arrow::Status::OK(); }
    bool closed() const override { return false; }
    arrow::Result<std::int64_t> GetSize() override { return size(); }
    arrow::Result<std::int64_t> Tell() const override { return offset_; }
    arrow::Status Seek(std::int64_t offset) override;
    arrow::Result<std::int64_t> Read(std::int64_t length, void* out) override;
    arrow::Result<std::shared_ptr<arrow::Buffer>> Read(std::int64_t length) override;

private:
    sdk::byte_source source_;
    arrow::MemoryPool& pool_;
    std::int64_t offset_ = 0;
    std::string prefetched_;
    std::int64_t prefetched_offset_ = 0;
    std::exception_ptr source_failure_;
};

}  // namespace mqb::parquet_format::reading
