// Appends the parts of a line. Each function throws sdk::rejected for a name or value that InfluxDB would not read back as it is.
#pragma once

#include "config.hpp"

namespace mqb::line_protocol {

void append_measurement(std::string& line, std::string_view measurement);

// Includes the comma before the tag. An empty value appends nothing, since InfluxDB treats a missing tag as empty.
void append_tag(std::string& line, std::string_view key, const sdk::json_value& value);

void append_field(std::string& line, std::string_view key, const sdk::json_value& value, field_type type, newline_rule newlines);

// Whether a JSON number has neither a fraction nor an exponent.
inline bool is_integer_literal(std::string_view number) noexcept { return number.find_first_of(".eE") == std::string_view::npos; }

}  // namespace mqb::line_protocol
