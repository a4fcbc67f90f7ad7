// Checks numbers against numeric columns, on their digits. Each function appends JSON or throws misfit.
#pragma once

#include "column_type.hpp"
#include "misfit.hpp"

#include <mqb/base/decimal.hpp>

#include <cstdint>

namespace mqb::clickhouse {

// The digits of a JSON number. They borrow from the text.
base::decimal_digits exact_number(std::string_view text);

void append_integer(std::string& json, const column_type& type, std::string_view text);
void append_decimal(std::string& json, const column_type& type, std::string_view text, excess_digits policy);
void append_floating(std::string& json, int bits, std::string_view text, excess_digits policy);

}  // namespace mqb::clickhouse
