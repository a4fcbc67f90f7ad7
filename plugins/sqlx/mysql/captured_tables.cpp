#include "captured_tables.hpp"

#include "mysql_view.hpp"
#include "streamed_table.hpp"

namespace mqb::sqlx::mysql {

std::unique_ptr<connection> captured_tables::connect_for_snapshot(support::interrupter& cancellation) {
    return session_.connect(cancellation);
}

events::server_kind captured_tables::server_kind() const {
    return session_.origin.is_mariadb() ? events::server_kind::mariadb : events::server_kind::mysql;
}

std::unique_ptr<snapshots::read_view> captured_tables::make_view(std::unique_ptr<connection> database, const std::string& /*exported*/) {
    return snapshots::make_mysql_view(std::move(database), server_kind());
}

std::string captured_tables::exclude_writers(connection& database, const std::set<std::string>& tables) {
    return snapshots::exclude_mysql_writers(database, tables);
}

std::vector<snapshots::listed_table> captured_tables::list_tables() {
    std::vector<snapshots::listed_table> tables;
    const std::vector<table_name> visible = session_.tables.list();
    tables.reserve(visible.size());
    for (const table_name& name : visible) tables.push_back({{name.database, name.table}});
    if (!settings_.repair) return tables;
    for (const auto& [name, obstacle] : session_.tables.hidden_tables(visible))
        tables.push_back({.id = {name.database, name.table}, .obstacle = obstacle});
    return tables;
}

// Some ALTER TABLE statements also change the time of creation. Within one statement, the clock and the uptime agree.
mirror::table_identity captured_tables::identify(const table_id& table) {
    connection& database = *session_.database;
    const text_rows created = database.optional_rows(
        about_table(database, {table.schema, table.name}, "SELECT UNIX_TIMESTAMP(create_time) FROM information_schema.tables"));
    const std::string_view schema = session_.origin.is_mariadb() ? "information_schema" : "performance_schema";
    const text_rows started = database.optional_rows(database.sql(sdk::join(
        "SELECT UNIX_TIMESTAMP() - CAST(variable_value AS SIGNED) FROM ", schema, ".global_status WHERE variable_name = 'Uptime'")));
    return {.instance = created.empty() ? "" : created[0][0], .server_run = started.empty() ? "" : started[0][0]};
}

std::uint64_t captured_tables::estimate_rows(connection& database, const table_id& table) {
    const text_rows rows =
        database.rows(about_table(database, {table.schema, table.name}, "SELECT table_rows FROM information_schema.tables"));
    return rows.empty() ? 0 : broker::number_in<std::uint64_t>(rows[0][0]).value_or(0);
}

std::optional<snapshots::table_query> captured_tables::describe_table(connection& database, const table_id& table) {
    std::optional<catalog_table> current = session_.tables.inspect(database, {table.schema, table.name});
    if (!current || !current->can_be_captured()) return {};
    return snapshots::table_query{.definition = current->definition, .adjust = snapshot_numbers(current->definition)};
}

std::string captured_tables::load_progress() { return saved_progress_.load(); }

void captured_tables::save_progress(const std::string& text) { saved_progress_.save(text); }

}  // namespace mqb::sqlx::mysql
