// Copies rows of a mirrored table to a saved table before they are deleted or overwritten.
#pragma once

#include "mirror/saved_table.hpp"
#include "work_table.hpp"

namespace mqb::sqlx::repair {

// The saved table has the target's stored columns, and is beside it. With a key, it keeps only the first version of each row.
// The connection must outlive it, and be outside a transaction. Errors: those of the connection.
class saved_rows {
public:
    // `key` is unique in the target, or empty. Objects with the same table and time stand for the same saved table.
    saved_rows(connection& database, const table_description& target, std::vector<column> key, std::uint64_t time_ms);

    [[nodiscard]] bool exists() const;
    // Returns whether it was missing.
    bool create() const;  // NOLINT(modernize-use-nodiscard): most callers only need the table
    void drop() const;

    // The statement that saves all rows of `t`, the target. " AND CONDITION" may follow.
    [[nodiscard]] std::string insertion() const;
    // The statement that saves the rows of a query for the stored columns.
    [[nodiscard]] std::string insertion_of(std::string_view query) const;
    // Needs a key. The condition that the row of `t` is saved.
    [[nodiscard]] std::string contains_row() const;
    // Forgets the rows that the work table has unchanged, and drops the table if none remains.
    void keep_differences_from(const table_description& work, columns compared) const;
    // Likewise for the rows that a later saved table of the same target has.
    void keep_differences_from(const saved_rows& later) const;

    // Requires the table.
    [[nodiscard]] mirror::saved_table report() const;

private:
    connection& database_;
    const table_description target_;
    const std::vector<column> key_;
    std::vector<column> stored_;
    table_id id_;
    std::string sql_name_;
};

// Those of the target that have rows, oldest first.
std::vector<mirror::saved_table> list_saved_tables(connection& database, const table_description& target);

}  // namespace mqb::sqlx::repair
