// What an operator sees of a route's tables.
#pragma once

#include "host/runtime/scrubber.hpp"

#include <boost/json/value.hpp>

#include <string>

namespace mqb::host {

// The array `tables` of a route's status, from its merged report. Empty if there is no table.
[[nodiscard]] std::string tables_json(const std::string& report, const scrubber& clean);
// The lines of `mqbridge status` for that array in `status`.
[[nodiscard]] std::string table_lines(const std::string& route, const boost::json::value& status);
// As in "1200 of about 5000 rows". Empty unless the table is being read.
[[nodiscard]] std::string table_progress(const boost::json::value& table);

}  // namespace mqb::host
