// SQL text with its bound values, and the errors that it can cause.
#pragma once

#include "value.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <functional>
#include <optional>

namespace mqb::sqlx {

namespace broker = sdk::broker;

class dialect;

// An error that the database reported. Its status is the class:
//   rejected: the values are at fault;  retry: a deadlock or lock timeout;  bad_config: the schema or the privileges;
//   disconnected: the server cannot serve this connection at present.
struct sql_error : sdk::failure {
    sql_error(sdk::status with, std::string_view text, bool violates_unique_key = false);
    bool is_duplicate;
    bool is_excessive = false;  // a limit of time or size ended the work, so less work may succeed
    bool violates_foreign_key = false;
    bool is_outdated = false;   // a connection::version_check failed
    std::size_t parameter = 0;  // the one that PostgreSQL could not read, counted from 1 in its statement; 0 if unknown
    std::string copy_column;    // the one that PostgreSQL could not read during COPY, if the text ends with its name
    std::string sqlstate;       // PostgreSQL's code, or empty
    unsigned number = 0;        // MySQL's or MariaDB's code, or 0
};

// Whether this is an sql_error that PostgreSQL has reported with this code.
bool has_sqlstate(const sdk::failure& failed, std::string_view code) noexcept;

// SQL text with its bound values, which are borrowed.
struct statement {
    explicit statement(const dialect& in) noexcept : language(&in) {}

    statement& operator<<(std::string_view text) { return sql += text, *this; }
    // Appends a placeholder.
    statement& operator<<(value bound);
    // Appends "(?, …)" for one or more values. The last one is repeated up to a power of two, which keeps the statement cache small.
    statement& in_list(values all);

    const dialect* language;
    std::string sql;
    std::vector<value> parameters;
    std::optional<std::string> copy_data;         // the rows of a PostgreSQL COPY, in its text format
    bool has_message_values = false;              // an unknown error is then attributed to the values
    bool is_streamed = false;                     // holds one row in memory at a time, so an error can follow some rows
    std::optional<std::string> expected_version;  // set by connection::version_check
};

// What a failed connection::version_check throws.
sql_error outdated_table_error();

std::string joined(std::span<const std::string> parts, std::string_view separator = ", ");
// Calls `each` with consecutive parts of `keys` that fit into one statement.
void for_each_key_list(values keys, const std::function<void(values)>& each);

}  // namespace mqb::sqlx
