// The SQL that writes rows to one table.
#pragma once

#include "options/config.hpp"
#include "sql/bulk.hpp"

#include <map>

namespace mqb::sqlx {

// A table and the parts that its columns play for an output. Columns are given by their indexes.
struct target_table : table_description {
    // Throws bad_config if the table does not suit the options. With `defaults_to_own_key`, its primary key is the default of `key`.
    target_table(table_description description, const config& options, bool defaults_to_own_key);

    // Makes these columns the key if they have a unique index.
    void prefer_key(const std::vector<std::string>& names);
    bool is_key(std::size_t index) const noexcept { return std::ranges::find(key, index) != key.end(); }
    std::vector<column> key_columns() const;

    std::vector<std::size_t> key;
    std::vector<std::size_t> exact_key;  // the part of `key` in which a row must be identical, whatever its collation says
    std::vector<std::size_t> required;   // NOT NULL without a default
    std::optional<std::size_t> extra, payload, version;
    bool prefers_own_key;         // as constructed
    bool excludes_heirs = false;  // statements leave the tables that inherit from it alone
    std::string saving;           // saved_rows::insertion(), while changes save the rows that they replace
};

// The values that a message has for the columns of a table.
struct table_row {
    bool has(std::size_t index) const noexcept { return presence[index] != 0; }
    bool has_value(std::size_t index) const noexcept { return has(index) && !cells[index].is_null(); }
    void clear(std::size_t column_count);
    void set(std::size_t index, value cell);

    std::string presence;  // a byte for each column
    std::vector<value> cells;
    std::vector<std::string> scratch;  // holds converted cells
};

enum class row_action : char {
    insert,          // with a key, an upsert
    insert_missing,  // unless the key exists
    update,
    move,        // updates the row with the old key, unless another row has the new key
    remove_old,  // deletes the row with the old key, unless the server takes both keys for equal
    remove,
    remove_all,
    find,
    // These need target_table::saving.
    save,
    save_old,
    save_all,
    // In a table without a key, these concern one of the rows that equal the old row.
    find_equal,
    update_equal,
    remove_equal,
    find_second_equal
};

// Builds a statement once for each action and set of columns. Threads: one.
class table_statements {
public:
    table_statements(std::shared_ptr<const target_table> table, const dialect& language, bool uses_copy)
        : table_(std::move(table)), language_(language), uses_copy_(uses_copy) {}

    // Valid until the next call.
    const std::shared_ptr<const row_shape>& shape(row_action action, const table_row& row, const table_row& old_row);
    // A statement that needs the privileges for writing, and changes nothing.
    std::string permission_probe() const;

private:
    std::shared_ptr<const target_table> table_;
    std::map<std::string, std::shared_ptr<const row_shape>, std::less<>> shapes_;
    std::string signature_;
    const dialect& language_;
    bool uses_copy_;
};

}  // namespace mqb::sqlx
