// Reads numbers and booleans from strings, such as the cells of a CSV file.
#pragma once

#include "writing/row_parser.hpp"
#include "writing/schema.hpp"

namespace mqb::parquet_format {

// Returns the string itself for other types. It must not be blank. The result can refer to `buffer`. Throws misfit.
row_value convert_cell(const row_value& cell, type_kind kind, std::string& buffer);

}  // namespace mqb::parquet_format
