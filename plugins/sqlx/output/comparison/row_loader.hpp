// Fills a temporary table with rows, converted as they would be for the mirrored table.
#pragma once

#include "output/row_builder.hpp"
#include "repair/work_table.hpp"

namespace mqb::sqlx {

// The connection must outlive it. Threads: one. Errors: those of the connection, and rejected for a value that its column cannot hold.
class row_loader {
public:
    // Creates the table, which takes its columns from `model`.
    row_loader(sdk::host_ref host, config options, connection& database, const std::string& name, table_description model,
               std::span<const std::string> key);

    // Gives the table these fields' columns without a row.
    void declare(field_span fields);
    // A field without a column in the model is left out, unless the model has the `extra_column`.
    void add(field_span fields, std::span<const std::string> json_nulls, changes::origin server);
    // Writes the remaining rows.
    const repair::work_table& flush();

private:
    config config_;
    connection& database_;
    const table_description model_;
    repair::work_table work_;
    row_builder builder_;
    std::shared_ptr<const target_table> table_;
    std::optional<table_statements> statements_;
    std::unique_ptr<bulk> pending_;
    std::vector<json_field> kept_;  // scratch, as are the following
    std::vector<value> cells_;
    table_row row_;
};

}  // namespace mqb::sqlx
