// Encodes column buffers as the row groups of one Parquet file.
#pragma once

#include "writing/column_buffer.hpp"

#include <mqb/sdk/format.hpp>

namespace mqb::parquet_format {

// Throws bad_config unless Parquet has this codec. An empty name is the default.
void check_compression(std::string_view name);

// After an exception the file is unusable. The destructor writes nothing. Threads: one at a time.
class file_encoder {
public:
    // Takes the schema and chooses the encodings from the first rows, without writing them.
    file_encoder(const column_buffer& first_rows, std::string_view compression, sdk::byte_sink sink);
    ~file_encoder();

    // Columns must have the layout of the file's schema.
    // Compresses rows of the current row group into memory. It does not use the sink, so any thread may call it.
    void add_slice(const column_buffer& root);
    // Adds the last rows, if there are any, and writes the row group.
    void end_row_group(const column_buffer& root);
    void finish();

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::parquet_format
