// Assembles JSON objects from the columns of a row group.
//
// Arrow's own record batches are not used: they expand a dictionary for many rows at once, and wrap INT96 times outside 1677 to 2262.
#pragma once

#include "column_cursor.hpp"

#include <span>
#include <vector>

namespace parquet {
class RowGroupReader;
class SchemaDescriptor;
namespace arrow {
struct SchemaField;
}
}  // namespace parquet

namespace mqb::parquet_format::reading {

// Between calls, every cursor is at the start of the same row. Functions throw sdk::rejected at a limit, and other exceptions for damage.
class row_assembler {
public:
    static constexpr std::size_t max_row_bytes = std::size_t{128} << 20;

    explicit row_assembler(const parquet::SchemaDescriptor& schema);

    void open_group(parquet::RowGroupReader& group);
    void skip_rows(std::int64_t count);
    void next_row(json_row& row);
    // Checks that no value is left.
    void close_group();

private:
    enum class shape { value, object, list, map };
    struct node {
        shape kind = shape::object;
        std::string key;     // quoted, with the colon
        int definition = 0;  // a lower level means null; for a list or a map, this level means empty
        int repetition = 0;
        std::size_t first_column = 0;
        std::size_t column_count = 0;
        std::vector<node> children;  // of a list: the element; of a map: one object of key and value
    };

    static void add_children(node& parent, const std::vector<parquet::arrow::SchemaField>& fields);
    static node node_of(const parquet::arrow::SchemaField& field);

    void write(const node& field, int parent_definition, json_row& row);
    void write_object(const node& object, json_row& row);
    void write_elements(const node& list, json_row& row);
    void write_map_entry(const node& entry, json_row& row);
    bool has_next_element(const node& list);
    void skip_absent(const node& field, int definition);
    std::span<const std::unique_ptr<column_cursor>> columns_of(const node& field) const;

    node root_;
    std::vector<std::unique_ptr<column_cursor>> columns_;
};

}  // namespace mqb::parquet_format::reading
