// Checks dates and timestamps against their columns. Each function appends JSON or throws misfit.
#pragma once

#include "column_type.hpp"
#include "misfit.hpp"

namespace mqb::clickhouse {

void append_date(std::string& json, const column_type& type, std::string_view text, excess_digits policy);
// `text` is a JSON number of days since 1970.
void append_day_number(std::string& json, const column_type& type, std::string_view text);
// The result is for date_time_input_format=best_effort.
void append_timestamp(std::string& json, const column_type& type, std::string_view text, excess_digits policy);

}  // namespace mqb::clickhouse
