#include "durability.hpp"

namespace mqb::sqlx {

namespace {

std::string durability_warning(std::string_view remedy) {
    return sdk::join("a crash of the database's machine can lose acknowledged messages; ", remedy);
}

// A proxy, or another server with the same protocol, may lack the settings.
text_rows optional_settings(connection& database, std::string_view query) {
    try {
        return database.rows(database.sql(query));
    } catch (const sql_error&) {
        database.rows(database.sql("SELECT 1"));  // throws if the connection is lost
        return {};
    }
}

// `local` never waits for a standby, so it cannot block a route that works with `off`.
std::vector<std::string> request_postgres_durability(connection& database, bool is_guarded) {
    constexpr std::string_view query =
        "SELECT name, source FROM pg_settings WHERE name IN ('fsync', 'synchronous_commit') AND setting = 'off'";
    std::vector<std::string> warnings;
    for (const auto& row : optional_settings(database, query)) {
        if (row.at(0) == "fsync")
            warnings.push_back(durability_warning("set fsync = on"));
        else if (!is_guarded && row.at(1) == "client")
            warnings.push_back(durability_warning("remove synchronous_commit from the connection's options"));
        else if (!is_guarded)
            database.set_parameter("synchronous_commit", "local");
    }
    return warnings;
}

// Recovery rolls back a transaction that the binary log lacks.
std::vector<std::string> mariadb_durability_warnings(connection& database) {
    constexpr std::string_view query = "SELECT @@innodb_flush_log_at_trx_commit IN (0, 2), @@log_bin AND @@sync_binlog <> 1";
    std::vector<std::string> warnings;
    for (const auto& row : optional_settings(database, query)) {
        if (row.at(0) == "1") warnings.push_back(durability_warning("set innodb_flush_log_at_trx_commit = 1"));
        if (row.at(1) == "1") warnings.push_back(durability_warning("set sync_binlog = 1"));
    }
    return warnings;
}

}  // namespace

std::vector<std::string> request_durable_commits(connection& database, bool is_guarded) {
    if (database.language == dialect::postgres) return request_postgres_durability(database, is_guarded);
    if (database.language == dialect::mariadb) return mariadb_durability_warnings(database);
    database.execute("PRAGMA synchronous = EXTRA");  // FULL does not flush the removal of a rollback journal, which is the commit
    return {};
}

}  // namespace mqb::sqlx
