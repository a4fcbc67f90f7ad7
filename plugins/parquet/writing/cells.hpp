// Reads numbers and booleans from strings, such as the cells of a CSV file.
#pragma once

#include "json/document.hpp"
#include "writing/schema.hpp"

namespace mqb::parquet_format {

// Returns the string itself for other types. It must not be blank. The result can refer to `buffer`. Throws misfit.
json::node convert_cell(const json::node& cell, type_kind kind, std::string& buffer);

}  // namespace mqb::parquet_format
