#include "server_formats.hpp"

namespace mqb::sqlx {

bool use_server_interval_style(connection& database) {
    if (database.language != dialect::postgres) return false;
    const statement query = database.sql("SELECT 1 FROM pg_settings WHERE name = 'IntervalStyle' AND reset_val = 'sql_standard'");
    if (database.rows(query).empty()) return false;
    database.set_parameter("IntervalStyle", "sql_standard");
    return true;
}

bool use_server_char_padding(connection& database) {
    if (database.language != dialect::mariadb) return false;
    const text_rows modes = database.rows(database.sql("SELECT @@GLOBAL.sql_mode"));
    if (modes.at(0).at(0).find("PAD_CHAR_TO_FULL_LENGTH") == std::string::npos) return false;
    database.execute("SET sql_mode = CONCAT(@@sql_mode, ',PAD_CHAR_TO_FULL_LENGTH')");
    return true;
}

}  // namespace mqb::sqlx
