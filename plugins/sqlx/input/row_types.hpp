// Derives the types of rows from the columns of their result, so that they follow views, queries and ALTER TABLE.
#pragma once

#include "options/config.hpp"
#include "sql/dialect.hpp"
#include "types/type.hpp"

namespace mqb::sqlx {

// Threads: one.
class row_types {
public:
    // `settings` must outlive it.
    explicit row_types(const config& settings) : settings_(settings) {}

    // `names` may be longer than the row. The column `omitted` is left out.
    void follow(const dialect& language, columns names, values row, std::string_view omitted);
    // Of the last row.
    std::string_view notation() const noexcept { return notation_; }

private:
    struct typed_column {
        std::string name, declaration;
        types::value_type declared;
        types::value_type current;  // differs where an SQLite value contradicts its column
        bool has_json_null = false;
    };

    types::value_type declared_type_of(const dialect& language, const column& source) const;
    void write_notation(std::string_view omitted);

    const config& settings_;
    std::vector<typed_column> columns_;
    std::string notation_;
};

}  // namespace mqb::sqlx
