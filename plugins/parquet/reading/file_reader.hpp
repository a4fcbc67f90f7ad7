// Reads a Parquet file as JSON objects, one row group at a time.
#pragma once

#include <mqb/sdk/format.hpp>

#include <memory>

namespace parquet {
class FileMetaData;
}

namespace mqb::parquet_format::reading {

// A position is a number of rows. Both functions throw sdk::rejected for a damaged or oversized file, and pass on a failure of the source.
class file_reader {
public:
    file_reader(sdk::byte_source source, std::uint64_t position, std::uint64_t max_row_group_bytes);
    ~file_reader();

    void read(sdk::format_batch& batch);
    std::shared_ptr<parquet::FileMetaData> footer() const;
    // The paths of the columns whose types a batch has got only approximately.
    const std::vector<std::string>& approximated_columns() const noexcept;
    // Empty until the types of a row have failed to express a JSON null.
    const std::string& null_warning() const noexcept;

private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::parquet_format::reading
