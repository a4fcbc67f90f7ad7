// Makes a table equal to its work table, as far as a plan allows.
#pragma once

#include "mirror/guards.hpp"
#include "table_diff.hpp"

namespace mqb::sqlx::repair {

struct repair_outcome {
    // The other tables with rows that referred to a removed row. Unless their source has those rows too, they need a pass.
    std::vector<table_id> orphaned;
    std::optional<mirror::saved_table> saved;
};

// Saves rows, and then changes only those that differ, in one transaction that runs no cascade. It can be repeated with a new diff.
// Errors: those of the connection. After rejected or bad_config, the table is unchanged and the text says why.
repair_outcome repair_table(const table_diff& differences, const mirror::repair_plan& plan, std::uint64_t time_ms);

}  // namespace mqb::sqlx::repair
