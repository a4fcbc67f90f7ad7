#include "catalog_report.hpp"

#include "access.hpp"
#include "events/table_metadata.hpp"

#include <cmath>

namespace mqb::sqlx::mysql {

namespace {

// Only the first rows are read, so that a check does not scan the whole database.
void find_zero_dates(connection& database, const table_name& name, events::table_definition& table) {
    for (events::column_definition& column : table.columns) {
        if (!column.declared_type.starts_with("date") && !column.declared_type.starts_with("timestamp")) continue;
        const std::string query = sdk::join("SELECT 1 FROM (SELECT CAST(", mariadb_dialect().quote(column.name), " AS CHAR(10)) AS d FROM ",
                                            sql_name(name), " LIMIT 100000) head WHERE d LIKE '%-00%' OR d LIKE '0000%' LIMIT 1");
        if (!database.rows(database.sql(query)).empty()) column.facts += ",\"zero_dates\":true";
    }
}

void read_catalog_facts(connection& database, const table_name& name, events::table_definition& table) {
    const auto read = [&](std::string_view select, std::string_view rest) {
        return database.rows(about_table(database, name, select) << rest);
    };
    events::add_indexes(table, read("SELECT index_name, IF(non_unique, 'NO', 'YES'), column_name FROM information_schema.statistics",
                                    " AND index_name <> 'PRIMARY' ORDER BY 1, seq_in_index"));
    events::add_references(table,
                           read("SELECT constraint_name, referenced_table_name, column_name FROM information_schema.key_column_usage",
                                " AND referenced_table_name IS NOT NULL ORDER BY 1, ordinal_position"));
    text_rows counted = read("SELECT column_name FROM information_schema.columns", " AND extra LIKE '%auto_increment%'");
    for (auto& row : counted) {
        const text_rows next = read("SELECT COALESCE(auto_increment, 1) FROM information_schema.tables", "");
        row.push_back(next.empty() ? "" : next[0][0]);
    }
    events::add_next_values(table, counted);
}

// The server does not show how much of a sequence's cache is used, so the next value lies behind it.
std::vector<mirror::sequence_report> read_sequences(session& link) {
    connection& database = *link.database;
    std::vector<mirror::sequence_report> sequences;
    for (const std::string& schema : link.tables.databases()) {
        statement query =
            database.sql("SELECT table_name FROM information_schema.tables WHERE table_type = 'SEQUENCE' AND table_schema = ");
        for (const auto& row : database.rows(query << value{type::text, schema} << " ORDER BY 1")) {
            const table_name name{schema, row[0]};
            sequences.push_back({schema, name.table});
            if (!read_obstacle(database, name).empty()) continue;
            sequences.back().next_value = database.rows(database.sql("SELECT next_not_cached_value FROM ") << sql_name(name)).at(0).at(0);
        }
    }
    return sequences;
}

// Nothing if the user may not read it.
std::optional<double> rds_retention_hours(connection& database) {
    try {
        const text_rows rows =
            database.rows(database.sql("SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours'"));
        if (!rows.empty()) return broker::number_in<std::uint32_t>(rows[0][0]).value_or(0);
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::disconnected) throw;
    }
    return {};
}

// 0 for no limit. Older servers have only the setting in days.
double retention_hours(const server& origin) {
    if (origin.variable("binlog_expire_logs_auto_purge") == "OFF") return 0;
    const auto number = [&](const std::string& name) { return broker::number_in<std::uint32_t>(origin.variable(name)).value_or(0); };
    const std::uint32_t seconds = number("binlog_expire_logs_seconds");
    return seconds > 0 ? seconds / 3600.0 : number("expire_logs_days") * 24.0;
}

mirror::finding log_retention(const session& link, const capture_settings& settings) {
    constexpr double enough_hours = 24;
    const bool is_rds = link.origin.variable("basedir").starts_with("/rdsdbbin");
    const std::optional<double> hours = is_rds ? rds_retention_hours(*link.database) : retention_hours(link.origin);
    if (!hours) return {.text = "the user cannot read how long the source retains its binary log; see CALL mysql.rds_show_configuration"};
    if (*hours == 0 && !is_rds) return {.text = "the source retains its binary log without a time limit"};
    const std::string opening = "the source retains its binary log for ";
    if (*hours >= enough_hours) return {.text = sdk::join(opening, std::lround(*hours), " hours")};
    const std::string_view setting = is_rds ? "'binlog retention hours' with mysql.rds_set_configuration" : "binlog_expire_logs_seconds";
    return {settings.repair ? mirror::finding::level::warning : mirror::finding::level::note,
            sdk::join(opening, std::lround(*hours * 60), " minutes, so a longer outage loses the route's position; raise ", setting)};
}

}  // namespace

mirror::report report_catalog(session& link, const capture_settings& settings, mirror::report_action action) {
    connection& database = *link.database;
    const bool is_check = action == mirror::report_action::check;
    const auto kind = link.origin.is_mariadb() ? events::server_kind::mariadb : events::server_kind::mysql;
    if (!link.origin.is_mariadb()) database.execute("SET information_schema_stats_expiry = 0");  // it caches AUTO_INCREMENT for a day
    mirror::report response{.action = action};
    for (const table_name& name : link.tables.list()) {
        std::optional<catalog_table> table = link.tables.inspect(database, name);
        if (!table) continue;
        read_catalog_facts(database, name, table->definition);
        if (is_check && read_obstacle(database, name).empty()) find_zero_dates(database, name, table->definition);
        response.tables.push_back({.schema = name.database, .table = name.table, .definition = definition_json(kind, table->definition)});
    }
    if (!is_check) response.sequences = read_sequences(link);
    if (is_check && settings.mode() != capture_mode::snapshot) response.findings.push_back(log_retention(link, settings));
    return response;
}

}  // namespace mqb::sqlx::mysql
