// Writes a JSON value in the form that a column stores unchanged.
#pragma once

#include "column_type.hpp"
#include "misfit.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::clickhouse {

// Throws sdk::rejected, which names the column and the place in it. `json` may then end with a part of the value.
void append_value(std::string& json, std::string_view column, const column_type& type, const sdk::json_value& value, excess_digits policy);

// Without blanks, and with numbers as they were written.
void append_compact(std::string& json, const sdk::json_value& value);

}  // namespace mqb::clickhouse
