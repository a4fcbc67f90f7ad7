// Binds the rows of a planner to the statements of its table.
#pragma once

#include "batch_writer.hpp"
#include "change_planner.hpp"

namespace mqb::sqlx {

// A skipped message waits for the commit too, because its first delivery may be in the same batch.
void add_skipped_row(bulk& batch, std::uint64_t ticket);

// Threads: one. Errors: rejected for a row that is too large, and those of the writer.
class planned_writes {
public:
    // The references must outlive it.
    planned_writes(std::shared_ptr<const target_table> table, connection& database, batch_writer& writer, const change_planner& planner,
                   bool uses_copy)
        : table_(std::move(table)), statements_(table_, database.language, uses_copy), database_(database), writer_(writer),
          planner_(planner) {}

    // To the pending batch.
    void add(std::uint64_t ticket, std::span<const row_action> actions);
    bool finds(row_action search);
    std::string permission_probe() const { return statements_.permission_probe(); }

private:
    void add_saving(std::uint64_t ticket, std::span<const row_action> actions);
    void add_row(std::uint64_t ticket, row_action action);
    values parameters_of(const row_shape& shape);

    std::shared_ptr<const target_table> table_;
    table_statements statements_;
    connection& database_;
    batch_writer& writer_;
    const change_planner& planner_;
    std::vector<value> parameters_;  // scratch
};

}  // namespace mqb::sqlx
