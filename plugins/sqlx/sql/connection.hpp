// What the three database drivers have in common.
#pragma once

#include "options/config.hpp"
#include "support/interrupter.hpp"
#include "value.hpp"

#include <poll.h>
#include <functional>
#include <memory>

struct st_mysql;

namespace mqb::sqlx {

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
};

// SQL text with its bound values, which are borrowed.
struct statement {
    explicit statement(dialect in) noexcept : language(in) {}

    statement& operator<<(std::string_view text) { return sql += text, *this; }
    // Appends a placeholder.
    statement& operator<<(value bound);
    // Appends "(?, …)" for one or more values. The last one is repeated up to a power of two, which keeps the statement cache small.
    statement& in_list(values all);

    dialect language;
    std::string sql;
    std::vector<value> parameters;
    std::optional<std::string> copy_data;         // the rows of a PostgreSQL COPY, in its text format
    bool has_message_values = false;              // an unknown error is then attributed to the values
    bool is_streamed = false;                     // holds one row in memory at a time, so an error can follow some rows
    std::optional<std::string> expected_version;  // set by connection::version_check
};

// The functions that take a table as text accept NAME, SCHEMA.NAME and the result of text(), which can express any name.
struct table_id {
    std::string schema, name;  // no schema: the connection's default

    static table_id parse(std::string_view text);
    // With each part in double quotes. Such a name is never folded to lower case.
    std::string text() const;
    bool operator==(const table_id&) const = default;
};

struct foreign_key {
    std::string name;
    table_id parent;
    std::string on_update, on_delete;  // NO ACTION, RESTRICT, CASCADE, SET NULL or SET DEFAULT
    bool is_deferrable = false;
    std::vector<std::string> columns = {}, parent_columns = {};
};

struct table_description {
    std::string sql_name;  // quoted where necessary
    std::vector<column> columns;
    std::vector<std::vector<std::string>> unique_keys;
    std::vector<std::string> primary_key;
    table_id location = {};    // as the catalog spells it; SQLite has no schema
    std::string version = {};  // changes with the names and types of the columns

    // Prefers the exact name to one that differs in case.
    const column* find(std::string_view name) const noexcept;
    bool operator==(const table_description&) const = default;
};

using row_visitor = std::function<void(columns, values)>;
using stoppable_visitor = std::function<bool(columns, values)>;  // false: no more rows are wanted
using text_rows = std::vector<std::vector<std::string>>;

// Threads: one. Errors: sql_error. A visitor must not use the connection.
class connection {
public:
    explicit connection(dialect kind) noexcept : language(kind) {}
    connection(const connection&) = delete;
    connection& operator=(const connection&) = delete;
    virtual ~connection() = default;

    // Prepares the statement once for each connection.
    virtual void query(const statement& what, const row_visitor& each = {}) = 0;
    // Prepares the statement without running it.
    virtual void check_statement(const std::string& sql) = 0;
    // For statements without values, such as DDL.
    virtual void execute(const std::string& sql) = 0;
    // `name` is NAME or SCHEMA.NAME. Nothing: there is no such table or view.
    virtual std::optional<table_description> describe(std::string_view name) = 0;
    // The keys by which this table refers to its parents.
    std::vector<foreign_key> foreign_keys(const table_description& table);
    // A statement for submit(), after the writes to `table`. If the columns have changed since describe(), the transaction is rolled back
    // with a `disconnected` error that is_outdated. A transaction without any check is prepared anew, which is slower.
    statement version_check(const table_description& table) const;
    // Changes a PostgreSQL setting for this connection. Unlike SET, it is safe behind a pooler. Call it outside a transaction.
    virtual void set_parameter(std::string_view /*name*/, std::string_view /*setting*/) {}
    // Restores the server's own SQL syntax and modes, for which the queries of a route file were written.
    virtual void use_server_sql_mode() {}
    // For a visitor: its row as the client library prints it, which rounds a FLOAT. Empty if that is the same. Message ids depend on it.
    virtual values library_row() const noexcept { return {}; }
    // The handle of MariaDB Connector/C, or null for another driver.
    virtual st_mysql* mariadb_handle() const noexcept { return nullptr; }

    // Starts the statements as one transaction. No other call is allowed until finish() has returned true or thrown.
    virtual void submit(std::span<const statement> all);
    virtual bool finish(bool /*waits*/) { return true; }
    // Becomes ready when finish() can make progress.
    virtual pollfd watched() const noexcept { return {-1, 0, 0}; }
    // The most that the values of one statement may have together.
    virtual std::size_t max_statement_bytes() const noexcept { return 1'000'000'000; }

    statement sql(std::string_view start = {}) const { return std::move(statement(language) << start); }
    // All cells as text, with an empty string for NULL.
    text_rows rows(const statement& what);
    // Holds one row in memory at a time. Once `each` returns false, the remaining rows are received and discarded, so the query needs
    // a LIMIT. Returns whether `each` always returned true.
    bool stream(statement what, const stoppable_visitor& each);
    // Rolls back if `work` throws.
    void transaction(const std::function<void()>& work);
    // Throws bad_config if the table does not exist.
    table_description require_table(std::string_view name, std::string_view advice = {});
    // Runs `definition` after "CREATE TABLE name" unless the table exists, and indexes the column `indexed` if there is one.
    table_description create_table(std::string_view name, std::string_view definition, std::string_view indexed = {});
    table_description create_queue_table(std::string_view name);
    // The clause after VALUES that updates `others` in a row with the same `key`. All names are quoted.
    std::string upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const;

    const dialect language;
    std::vector<std::string> created_tables;  // by create_table
    std::uint32_t unmatched_writes = 0;       // counts the submitted writes that found no row; the caller resets it
};

std::string quote(dialect language, std::string_view identifier);
std::string quote_table(dialect language, std::string_view name);
// What to select for the plain value of a described column, without the padding of ZEROFILL.
std::string value_expression(dialect language, const column& source);
// What to select for a value that `COLUMN > ?` compares as ORDER BY does. MySQL sorts an ENUM by its number, for example.
std::string ordering_expression(dialect language, const column& source);
std::string joined(std::span<const std::string> parts, std::string_view separator = ", ");
// A valid table name for any text. A text that needs changes gets a hash, so that two of them do not share a table.
std::string derived_table_name(std::string_view text);

// Splits scheme://HOST/DATABASE/TABLE?… into the URL of the database and the table, which may be empty.
std::pair<std::string, std::string> split_table_url(std::string_view url);

enum class access { read, write, create };  // `write` skips read-only servers; `create` also creates an SQLite file

// Connects to the first usable server in the URL. `cancellation` must outlive the connection.
std::unique_ptr<connection> connect_to(const server_settings& with, access need, support::interrupter& cancellation);

// Calls `open(url)` for each server in the list until one succeeds. The error is bad_config only if all of them are.
void try_servers(const server_settings& with, const std::function<void(const std::string&)>& open);

std::unique_ptr<connection> connect_mariadb(const server_settings& with, const std::string& url, access need,
                                            support::interrupter& cancellation);
std::unique_ptr<connection> open_sqlite(const server_settings& with, access need);
// These throw bad_config, without repeating the URL.
void check_postgres_url(const std::string& url);
void check_mariadb_url(const std::string& url);
void check_sqlite_url(const std::string& url);

inline constexpr std::size_t max_cached_statements = 256;

}  // namespace mqb::sqlx
