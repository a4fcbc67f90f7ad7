// Lets the server find the rows in which a table differs from its work table, and change them.
#pragma once

#include "mirror/guards.hpp"
#include "stored_table.hpp"

namespace mqb::clickhouse::mirroring {

// The differences are rows of a third table, by the work table's key. Errors: those of the server.
class table_diff {
public:
    table_diff(server& database, table_name name) : database_(database), name_(std::move(name)) {}

    // Replaces the differences. `target` may be null, and a column that it lacks counts as NULL. With `earlier`, only its keys count.
    void find(const stored_table& work, const stored_table* target, const table_diff* earlier = nullptr) const;
    // Forgets those with the key of a row of `keys`.
    void forget(const stored_table& keys) const;
    void forget_all() const;
    void drop() const { drop_table(database_, name_); }

    // Without the sizes of the tables.
    mirror::difference_counts counts() const;
    std::vector<mirror::row_difference> list(bool includes_extra_rows) const;
    std::vector<std::string> extra_keys(std::size_t max_keys) const;
    // These require the same key and types. The first gives the condition for the target's rows that the plan saves.
    std::string rows_to_save(const stored_table& work, const mirror::repair_plan& plan) const;
    void repair(const stored_table& work, const stored_table& target, const mirror::repair_plan& plan) const;

private:
    std::string keys_where(std::string_view condition) const;

    server& database_;
    table_name name_;
};

}  // namespace mqb::clickhouse::mirroring
