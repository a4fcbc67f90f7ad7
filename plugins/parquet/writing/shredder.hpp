// Splits rows into the column buffers of one row group.
#pragma once

#include "config.hpp"
#include "json/document.hpp"
#include "types/json_nulls.hpp"
#include "writing/column_buffer.hpp"

namespace mqb::parquet_format {

using shared_schema = std::shared_ptr<const field>;

// Threads: one at a time.
class shredder {
public:
    shredder(shared_schema schema, unknown_field_policy unknown_fields);

    // Adds the whole row, or throws misfit and adds nothing.
    void add(const json::node& row, const types::json_nulls* nulls = nullptr);
    void adopt(shared_schema wider);
    void clear();

    const column_buffer& columns() const noexcept { return root_; }
    const shared_schema& schema() const noexcept { return schema_; }
    std::uint32_t rows() const noexcept { return static_cast<std::uint32_t>(root_.slots.size()); }
    std::uint64_t bytes() const noexcept { return bytes_; }

private:
    void add_value(column_buffer& column, const json::node& value, std::uint32_t slot);
    void add_scalar(column_buffer& column, const json::node& value);
    void add_members(column_buffer& column, const json::node& object);
    void add_elements(column_buffer& column, const json::node& container);

    shared_schema schema_;
    unknown_field_policy unknown_fields_;
    column_buffer root_;
    const types::json_nulls* nulls_ = nullptr;  // of the row that is being added
    std::uint64_t bytes_ = 0;
    std::uint64_t object_count_ = 0;
};

}  // namespace mqb::parquet_format
