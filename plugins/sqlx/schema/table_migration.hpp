// The statements of each database that change what an existing table has.
#pragma once

#include "table_editor.hpp"

namespace mqb::sqlx::schema {

// Runs `work`, and returns the reason if it throws rejected.
std::optional<std::string> refusal_of(const std::function<void()>& work);

// Each change replaces table(), so a reference to one of its columns is valid only until the change returns.
// Threads and errors: as for table_editor.
class table_migration {
public:
    table_migration(sdk::host_ref host, connection& database, table_description table)
        : database_(database), language_(database.language), editor_(host, database), table_(std::move(table)) {}

    const table_description& table() const noexcept { return table_; }
    bool is_empty() const;
    void refresh() { table_ = database_.require_table(table_.location.text()); }

    // The existing rows get `initial`, which stays as the default.
    void add_column(new_column added, value initial = {});
    void rename_column(const column& current, std::string_view name);
    void drop_column(const column& current);
    void allow_null(const column& current);
    void widen(const column& current, const sql_type& wider, const dialect& source);
    // Casts the values to another kind of type. On a server, the column loses its default.
    void convert(const column& current, const sql_type& wanted);
    // Makes an integer column number its new rows.
    void add_numbering(const column& current);
    // Gives a PostgreSQL enum the labels that it lacks. Returns whether one of them may be another's new name.
    bool add_labels(const column& current, std::span<const std::string> labels);

    // Atomic. Without `names`, the table has no primary key afterwards.
    void replace_key(std::span<const std::string> names);
    // Only for SQLite.
    void replace_foreign_keys(std::span<const foreign_key> references);
    // Those that use the column, or all.
    void drop_own_foreign_keys(const column* used = nullptr);
    void drop_table();

private:
    void alter(std::string_view clause);
    void redefine(const column& current, const std::function<std::string()>& make_ddl);
    void edit_column(const std::function<void()>& edit);
    void rebuild(const table_description& wanted);
    void rebuild_with(const column& changed);
    bool has_referrers() const;
    std::string key_removal() const;

    connection& database_;
    const dialect& language_;
    table_editor editor_;
    table_description table_;
};

// A PostgreSQL enum. It has no name for any other column.
struct enum_type {
    std::string name;
    std::vector<std::string> labels;

    static enum_type of(connection& database, const column& described);
};

}  // namespace mqb::sqlx::schema
