// Converts a JSON value to the type of its column.
#pragma once

#include "json/document.hpp"
#include "writing/column_buffer.hpp"

namespace mqb::parquet_format {

// Whether the value is stored as null. An empty CSV cell is, in a declared column that cannot hold an empty string.
bool is_null_in(const field& column, const json::node& value);
// Appends to the column's `data` and `ends`. Throws misfit, also if the column's type is not scalar.
void put_scalar(column_buffer& column, const json::node& value);

}  // namespace mqb::parquet_format
