// What the three database drivers have in common.
#pragma once

#include "config.hpp"
#include "support/interrupter.hpp"
#include "value.hpp"

#include <poll.h>
#include <functional>
#include <memory>

namespace mqb::sqlx {

// An error that the database reported. Its status is the class:
//   rejected: the values are at fault;  retry: a deadlock or lock timeout;  bad_config: the schema or the privileges;
//   disconnected: the server cannot serve this connection at present.
struct sql_error : sdk::failure {
    sql_error(sdk::status with, std::string_view text, bool violates_unique_key = false);
    bool is_duplicate;
    bool is_excessive = false;  // a limit of time or size ended the work, so less work may succeed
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
    std::optional<std::string> copy_data;  // the rows of a PostgreSQL COPY, in its text format
    bool has_message_values = false;       // an unknown error is then attributed to the values
};

struct table_description {
    std::string sql_name;  // quoted where necessary
    std::vector<column> columns;
    std::vector<std::vector<std::string>> unique_keys;
    std::vector<std::string> primary_key;

    // Prefers the exact name to one that differs in case.
    const column* find(std::string_view name) const noexcept;
    bool operator==(const table_description&) const = default;
};

using row_visitor = std::function<void(columns, values)>;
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
};

std::string quote(dialect language, std::string_view identifier);
std::string quote_table(dialect language, std::string_view name);
std::string joined(std::span<const std::string> parts, std::string_view separator = ", ");
std::string lower_case(std::string_view text);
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
