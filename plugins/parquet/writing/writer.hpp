// Writes JSON rows to one Parquet file.
#pragma once

#include "writing/file_encoder.hpp"
#include "writing/table.hpp"

namespace mqb::parquet_format {

// Until the first row group is written, the file follows the table's schema. After that its layout is fixed, and a row that needs
// another layout needs a new file. Threads: one at a time.
class writer {
public:
    writer(table& destination, sdk::byte_sink sink, std::uint32_t flags);

    sdk::append_result append(std::string_view payload);
    std::uint64_t buffered() const noexcept { return rows_.bytes(); }
    void finish();

private:
    // Returns false if the row needs a new file. Throws misfit.
    bool add(const row_value& row);
    void flush();

    table& table_;
    sdk::byte_sink sink_;
    bool is_rewritable_;
    row_parser parser_;
    shredder rows_;
    std::optional<file_encoder> file_;
};

}  // namespace mqb::parquet_format
