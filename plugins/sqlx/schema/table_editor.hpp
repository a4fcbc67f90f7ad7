// Runs and logs the statements that create and alter tables.
#pragma once

#include "sql/connection.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::sqlx::schema {

struct new_column {
    std::string name;
    sql_type declared;
    std::string default_sql = {};
};

// Throws rejected.
void check_table_id(const dialect& language, const table_id& table);
// Whether table_editor::add_foreign_key created it.
bool is_own_foreign_key(const foreign_key& reference);

// Threads: that of its connection, which must be idle. Errors: bad_config for a missing privilege, rejected for another refusal.
class table_editor {
public:
    table_editor(sdk::host_ref host, connection& database) : host_(host), database_(database), language_(database.language) {}

    // Returns the existing table if another writer was faster.
    table_description create(const std::string& name, std::span<const new_column> definitions, std::span<const std::string> key,
                             std::span<const foreign_key> references = {});
    void add_column(const table_description& table, const new_column& added);
    // `source` is the dialect that the column's values come from.
    void widen_column(const table_description& table, const column& current, const sql_type& wider, const dialect& source);
    // For a statement that names the column's type. Like widen_column(), it refuses a column that has changed since `current` described it.
    void redefine_column(const table_description& table, const column& current, const std::function<std::string()>& make_ddl);
    void add_primary_key(const table_description& table, std::span<const std::string> names);
    // Adds the index that a foreign key needs in its parent, unless a unique key serves.
    void index_referenced_columns(const table_description& table, std::span<const std::string> names);
    // It does not check the existing rows, which can be older than the source's key.
    void add_foreign_key(const table_description& table, const foreign_key& reference);
    void drop_foreign_key(const table_description& table, const foreign_key& reference);

    std::string foreign_key_sql(const foreign_key& reference) const;
    void run(const std::string& ddl);
    // As in dialect::without_foreign_key_checks.
    void run_unchecked(const std::string& ddl);

private:
    std::string column_sql(const new_column& added);
    void create_schema(const std::string& name);
    void require_unchanged(const table_description& table, const column& described);
    // Logs the statement that `execution` runs, or explains its error.
    void report(const std::string& ddl, const std::function<void()>& execution);

    sdk::host_ref host_;
    connection& database_;
    const dialect& language_;
};

}  // namespace mqb::sqlx::schema
