// Opens a connection with the driver that a URL names.
#pragma once

#include "dialects/dialects.hpp"
#include "server_settings.hpp"
#include "sql/connection.hpp"
#include "support/interrupter.hpp"

namespace mqb::sqlx {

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
