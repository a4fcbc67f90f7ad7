// Makes a table equal to its work table.
#pragma once

#include "table_diff.hpp"

namespace mqb::sqlx::repair {

enum class extra_rows : std::uint8_t { keep, remove };

// Changes only the rows that differ, in one transaction, and runs no cascade. It can be repeated with a new diff.
// Returns the other tables with rows that referred to a removed row. Unless their source has those rows too, they need a pass.
// Errors: those of the connection. After rejected or bad_config, the table is unchanged and the text says why.
std::vector<table_id> repair_table(const table_diff& differences, extra_rows extras);

}  // namespace mqb::sqlx::repair
