// A session with a database, as each driver provides it.
#pragma once

#include "dialect.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <poll.h>
#include <functional>
#include <memory>

struct st_mysql;

namespace mqb::sqlx {

using row_visitor = std::function<void(columns, values)>;
using stoppable_visitor = std::function<bool(columns, values)>;  // false: no more rows are wanted
using text_rows = std::vector<std::vector<std::string>>;

// Threads: one. Errors: sql_error. A visitor must not use the connection.
class connection {
public:
    explicit connection(const dialect& kind) noexcept : language(kind) {}
    connection(const connection&) = delete;
    connection& operator=(const connection&) = delete;
    virtual ~connection() = default;

    // Prepares the statement once for each connection.
    virtual void query(const statement& what, const row_visitor& each = {}) = 0;
    // Prepares the statement without running it.
    virtual void check_statement(const std::string& sql) = 0;
    // Later calls prepare their statements again.
    virtual void forget_statements() noexcept {}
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
    // For a diagnostic query outside a transaction. No rows if a proxy, a hosted server or a missing privilege refuses it.
    text_rows optional_rows(const statement& what);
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

    const dialect& language;
    std::vector<std::string> created_tables;  // by create_table
    std::uint32_t unmatched_writes = 0;       // counts the submitted writes that found no row; the caller resets it
    money_format money;
};

// Whether a round trip is slow enough for pipelines and larger pages to pay off.
bool is_distant(connection& database);

}  // namespace mqb::sqlx
