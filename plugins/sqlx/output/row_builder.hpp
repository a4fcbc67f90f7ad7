// Assigns the fields of a JSON object to the columns of a table.
#pragma once

#include "schema/field_converter.hpp"
#include "sql/json_fields.hpp"
#include "table_statements.hpp"

namespace mqb::sqlx {

using field_span = std::span<const json_field>;

// The cells of a row borrow from the fields. Errors: rejected. Threads: one.
class row_builder {
public:
    row_builder(sdk::host_ref host, const config& options, const dialect& language);

    // The table must live until the next call.
    void adopt(const target_table& table);
    void set_source(changes::origin server) { converter_.set_source(server); }

    // Whether a field has no column, and either its name is new or a second has passed.
    bool suggests_new_column(field_span fields);
    void assign_row(field_span fields, std::span<const std::string> json_nulls, table_row& row);
    // After assign_row() for a whole document, which lacks the fields that were removed from it. Columns that the table fills itself,
    // or that `fields` leaves out, are not the document's. If the options do not say what to do, an update is rejected.
    void clear_absent_cells(table_row& row, bool is_update) const;
    // Assigns only what finds a row: the key and the version, or all columns of a table without a key.
    void assign_identity(field_span fields, table_row& row, std::span<const std::string> json_nulls = {});
    void require_key(const table_row& row) const;

private:
    std::optional<std::size_t> column_for(field_span fields, std::size_t position) const;
    void drop_field(std::string_view name);
    void require_version(const table_row& row) const;

    sdk::host_ref host_;
    schema::field_converter converter_;
    const std::vector<std::string> listed_fields_;
    const target_table* table_ = nullptr;
    std::vector<std::size_t> clearable_;  // columns that can become NULL
    std::set<std::string, std::less<>> unknown_names_;
    broker::pace suggested_;
    const write_policy policy_;
    bool has_warned_ = false;
};

}  // namespace mqb::sqlx
