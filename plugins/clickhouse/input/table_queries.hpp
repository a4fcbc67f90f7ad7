// The queries of the cursor input.
#pragma once

#include "config.hpp"
#include "position.hpp"

namespace mqb::clickhouse {

// Each result but the description is tab-separated, without escapes.
class table_queries {
public:
    // The name of the cursor column's type.
    static statement cursor_type(const config& settings);
    // The name of the table's engine if its merges replace rows and the queries do not use FINAL; otherwise no row.
    static statement merging_engine(const config& settings);
    // Throws bad_config for a type that cannot be a cursor.
    table_queries(const config& settings, std::string_view cursor_type_name, bool needs_final);

    // The rows behind the mark: cursor value as a JSON string or null, hash, and row as a JSON object.
    statement page(const row_mark& mark, std::uint64_t max_rows) const;
    // Of the mark's group: all rows, the sum of the hashes below the mark's, and the rows with the mark's hash.
    statement group(const row_mark& mark) const;
    // The selected columns, for parse_description.
    statement description() const;
    // What row_mark calls table, columns and rows_below.
    statement census(const row_mark& mark) const;

private:
    std::string database_, table_name_;
    // Fragments of SQL.
    std::string table_, cursor_, columns_, row_hash_, last_value_, cursor_text_, age_condition_;
    bool is_nullable_ = false;  // the cursor column
};

}  // namespace mqb::clickhouse
