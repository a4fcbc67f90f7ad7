// Reads the result of a prepared statement of MariaDB Connector/C.
#pragma once

#include "sql/connection.hpp"

#include <mysql.h>

namespace mqb::sqlx {

std::vector<column> result_columns(MYSQL_STMT* handle);

// The library converts every value to text, and this class corrects the values that the library rounds. Threads: one.
class mariadb_rows {
public:
    enum class outcome { row, end, error };  // the handle has the error

    // `handle` has been executed. Rows that are left unread are discarded.
    mariadb_rows(MYSQL_STMT* handle, bool has_numeric_bits);

    outcome fetch();
    columns names() const noexcept { return names_; }
    // Both are valid until the next fetch.
    values row() const noexcept { return row_; }
    values library_row() const noexcept { return library_row_; }

private:
    struct cell_buffer {
        std::string text = std::string(512, '\0');  // grows when a value does not fit
        std::string corrected;
        unsigned long size = 0;
        my_bool is_null = 0;
    };

    bool read_cell(unsigned index);
    bool correct_float(unsigned index);
    void convert_bits(unsigned index);
    void replace_cell(unsigned index, type kind, std::string text);

    broker::owned<MYSQL_STMT, mysql_stmt_free_result> handle_;
    std::vector<column> names_;
    std::vector<cell_buffer> buffers_;
    std::vector<MYSQL_BIND> bindings_;
    std::vector<value> row_, library_row_;
    bool has_numeric_bits_, is_bound_ = false;
};

}  // namespace mqb::sqlx
