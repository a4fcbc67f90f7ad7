// Encodes values that Parquet stores as byte arrays of a fixed size. Each function throws misfit.
#pragma once

#include "json/document.hpp"
#include "writing/column_buffer.hpp"

namespace mqb::parquet_format {

// For more than max_precision digits. The text is a JSON number.
void put_wide_decimal(column_buffer& column, std::string_view text);
void put_interval(column_buffer& column, const json::node& value);
void put_fixed_binary(column_buffer& column, std::string_view bytes);

}  // namespace mqb::parquet_format
