// Copies rows of a mirrored table to a saved table before they are deleted or overwritten.
#pragma once

#include "mirror/saved_table.hpp"
#include "stored_table.hpp"

namespace mqb::clickhouse::mirroring {

// The saved table is beside the target, and keeps only the first version of each row. Errors: those of the server.
class saved_rows {
public:
    // The references must outlive it. Objects with the same table and time stand for the same saved table.
    saved_rows(server& database, const stored_table& target, std::uint64_t time_ms);

    // Saves the target's rows that meet the condition. Returns whether it has created the table, which it does only for a row.
    bool save(std::string_view condition) const;  // NOLINT(modernize-use-nodiscard): a repair reports the table in any case
    // Requires the table.
    [[nodiscard]] mirror::saved_table report() const;

private:
    server& database_;
    const stored_table& target_;
    table_name name_;
};

// Those of the target, oldest first.
std::vector<mirror::saved_table> list_saved_tables(server& database, const stored_table& target);

}  // namespace mqb::clickhouse::mirroring
