// The statements that give a row its table and its columns.
#pragma once

#include "config.hpp"
#include "row_reader.hpp"

namespace mqb::clickhouse {

// Throws rejected if the row cannot define a table.
std::string create_statement(const config& settings, const typed_row& row);

// Empty if no allowed change helps. Throws rejected beyond max_columns.
std::string alter_statement(const config& settings, const typed_row& row, std::string_view description);

}  // namespace mqb::clickhouse
