#include "init_statements.hpp"

#include "drivers/drivers.hpp"

#include <mysql.h>

namespace mqb::sqlx {

namespace {

// MySQL takes no further command until all results are read.
void run_discarding_results(connection& database, const std::string& text) {
    database.execute(text);
    MYSQL* const handle = database.mariadb_handle();
    if (handle == nullptr) return;
    for (bool has_result = true; has_result; has_result = mysql_next_result(handle) == 0) {
        mysql_free_result(mysql_store_result(handle));
        if (mysql_errno(handle) != 0) break;
    }
    if (mysql_errno(handle) != 0) throw sql_error(sdk::status::bad_config, mysql_error(handle));
}

// On PostgreSQL, IF NOT EXISTS and OR REPLACE fail once if another host creates the same object at that moment.
void run_init_statement(connection& database, const std::string& text) {
    try {
        run_discarding_results(database, text);
    } catch (const sql_error& error) {
        const bool exists =
            error.is_duplicate || has_sqlstate(error, "42P06") || has_sqlstate(error, "42P07") || has_sqlstate(error, "42710");
        if (!exists || !has_any_part(lower_case(text), {"if not exists", "or replace"})) throw;
        try {
            run_discarding_results(database, text);
        } catch (const sql_error& repeated) {
            const bool is_in_failed_transaction = has_sqlstate(repeated, "25P02");
            if (!is_in_failed_transaction) throw;
            throw sql_error(error);
        }
    }
}

bool only_creates(std::string_view statement) {
    const std::string text = lower_case(base::trim(statement));
    return text.starts_with("create") && text.contains("if not exists") && text.find(';') >= text.size() - 1;
}

}  // namespace

bool run_init_statements(const config& options, bool is_connect_check, support::interrupter& cancellation) {
    if (!options.init_statements) return true;
    const std::vector<std::string>& statements = options.init_statements.value();
    const std::unique_ptr<connection> database = connect_to(options, access::create, cancellation);
    database->use_server_sql_mode();
    for (std::size_t i = 0; i < statements.size(); ++i) {
        if (is_connect_check && !only_creates(statements[i])) return false;
        try {
            run_init_statement(*database, statements[i]);
        } catch (const sql_error& error) {
            const sdk::status kind = error.answer == sdk::status::rejected ? sdk::status::bad_config : error.answer;
            throw sdk::failure(kind, sdk::join("init_statements[", i, "]: ", error.what()));
        }
    }
    return true;
}

}  // namespace mqb::sqlx
