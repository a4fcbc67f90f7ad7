// Maps ClickHouse's types to those of a message.
#pragma once

#include "description.hpp"

namespace mqb::clickhouse {

// The notation for a row in JSONEachRow. Without ISO times, a timestamp is only a string.
std::string row_notation(const std::vector<described_column>& columns, bool has_iso_times);

}  // namespace mqb::clickhouse
