// Serves the actions `check` and `cut_over`, whose requests list the source's catalog.
#pragma once

#include "mirror/report.hpp"
#include "mirror_records.hpp"
#include "options/config.hpp"
#include "sql/connection.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlx {

// The connection must be idle. A table's problem is a finding. Errors: disconnected.
std::vector<mirror::finding> serve_catalog_action(sdk::host_ref host, const config& options, connection& database, mirror_records& records,
                                                  const mirror::report& request);

}  // namespace mqb::sqlx
