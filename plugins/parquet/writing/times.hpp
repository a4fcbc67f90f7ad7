// Converts ISO 8601 text and epoch numbers to Parquet's counts of days and ticks. Each function throws misfit.
#pragma once

#include "json/document.hpp"
#include "writing/schema.hpp"

namespace mqb::parquet_format {

std::int32_t parse_date(std::string_view text, const field& column);
std::int64_t parse_time(std::string_view text, const field& column);
std::int64_t parse_timestamp(const json::node& value, const field& column);

}  // namespace mqb::parquet_format
