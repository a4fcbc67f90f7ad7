// What an operator sees of a route's tables, and the request to repair them.
#pragma once

#include "host/runtime/scrubber.hpp"

#include <boost/json/value.hpp>

#include <functional>
#include <string>

namespace mqb::host {

class supervisor;

// The array `tables` of a route's status, from its merged report. Empty if there is no table.
[[nodiscard]] std::string tables_json(const std::string& report, const scrubber& clean);
// The lines of `mqbridge status` for that array in `status`.
[[nodiscard]] std::string table_lines(const std::string& route, const boost::json::value& status);
// As in "1200 of about 5000 rows". Empty unless the table is being read.
[[nodiscard]] std::string table_progress(const boost::json::value& table);

// The request has `route`, `tables` and `allows_mass_delete`. The response is that of the route's input, or has `error` and `is_transient`.
void request_repair(supervisor& routes, const boost::json::value& request, const scrubber& clean,
                    const std::function<void(std::string)>& respond);

}  // namespace mqb::host
