// Finds what would keep the tables of a source's catalog from being mirrored.
#pragma once

#include "incoming.hpp"
#include "mirror/report.hpp"

namespace mqb::clickhouse::mirroring {

// For the actions `check` and `cut_over`. It changes nothing. Throws disconnected.
std::vector<mirror::finding> check_catalog(server& database, const mirror::report& request);

}  // namespace mqb::clickhouse::mirroring
