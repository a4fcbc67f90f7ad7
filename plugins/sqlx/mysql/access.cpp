#include "access.hpp"

#include <mysqld_error.h>

namespace mqb::sqlx::mysql {

// Unrelated MariaDB servers often have the same id.
std::string origin_of(const server& present) {
    const std::string address = present.is_mariadb() ? sdk::join('@', present.variable("hostname"), ':', present.variable("port")) : "";
    return sdk::join("mysql/", present.identity(), address, '/', present.default_database());
}

std::string origin_of(const server& present, const position& saved) {
    const std::string& first = saved.context->origin;
    return first.ends_with('/' + present.default_database()) ? first : origin_of(present);
}

bool is_access_denied(const sql_error& error) {
    return error.number == ER_TABLEACCESS_DENIED_ERROR || error.number == ER_COLUMNACCESS_DENIED_ERROR;
}

// The catalog omits what the user may not read. The server checks privileges before it looks for a table, so the name * tests those on
// the whole database.
std::string read_obstacle(connection& database, const table_name& table) {
    try {
        database.rows(database.sql(sdk::join("SELECT * FROM ", sql_name(table), " LIMIT 0")));
    } catch (const sql_error& error) {
        if (is_access_denied(error)) return "the source's user may not read it; grant SELECT ON " + table.text();
        if (error.number != ER_NO_SUCH_TABLE && error.number != ER_BAD_DB_ERROR) throw;
    }
    return {};
}

}  // namespace mqb::sqlx::mysql
