// Writes JSON rows to one Parquet file.
#pragma once

#include "writing/file_encoder.hpp"
#include "writing/misfit.hpp"
#include "writing/table.hpp"
#include "writing/task_thread.hpp"

namespace mqb::parquet_format {

// Until `file_` is open, rows are collected under the table's schema as it widens within one generation. After that the layout is fixed.
// A row that needs another generation or layout needs a new file. An open file encodes one slice of rows on another thread while the next
// is collected: until `encoding_.wait()` returns, that thread owns `slice_` and the content of `file_`. Threads: one at a time.
class writer {
public:
    writer(table& destination, sdk::byte_sink sink, std::uint32_t flags);

    sdk::append_result append(std::string_view payload, std::string_view notation = {});
    std::uint64_t buffered() const noexcept { return sliced_bytes_ + rows_.bytes(); }
    void finish();

private:
    // Selects the types of the row. Throws sdk::failure and types::type_error.
    json::node read_row(std::string_view payload, std::string_view notation);
    std::string refusal_of(const misfit& error) const;
    // Both return false if the row needs a new file. add() throws misfit.
    bool add(const json::node& row);
    bool adopt(shared_schema schema);
    void prepare_encoder();
    void offer_slice();
    void end_row_group();

    table& table_;
    sdk::byte_sink sink_;
    bool is_rewritable_;
    json::document document_{{.max_values = json::max_converted_values}};
    std::shared_ptr<stated_types> stated_;  // of the last row; null if it had none
    bool has_new_types_ = false;            // the schema of `rows_` may not include `stated_`
    std::string plain_payload_;
    types::json_nulls nulls_;  // of the last row
    shredder rows_;
    std::optional<file_encoder> file_;
    std::optional<shredder> slice_;
    std::uint64_t slice_threshold_;
    std::uint64_t sliced_bytes_ = 0;  // of the current row group
    std::uint32_t sliced_rows_ = 0;
    task_thread encoding_;  // last, because its destructor waits for the thread
};

}  // namespace mqb::parquet_format
