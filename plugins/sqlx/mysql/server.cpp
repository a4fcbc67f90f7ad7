#include "server.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sqlx::mysql {

namespace {

log_coordinates coordinates_in(const std::vector<std::string>& row) {
    return {row.at(0), broker::number_in<std::uint64_t>(row.at(1)).value_or(0)};
}

}  // namespace

server::server(connection& database)
    : database_(database), default_database_(database.rows(database.sql("SELECT DATABASE()")).at(0).at(0)) {
    const statement query = database.sql(
        "SHOW GLOBAL VARIABLES WHERE variable_name IN ('version', 'lower_case_table_names', 'server_id', 'server_uuid', 'log_bin', "
        "'binlog_format', 'binlog_row_image', 'binlog_row_metadata', 'binlog_row_value_options', 'gtid_mode', 'sync_binlog', "
        "'log_slave_updates', 'log_replica_updates', 'gtid_slave_pos', 'hostname', 'port', 'basedir', 'expire_logs_days', "
        "'binlog_expire_logs_seconds', 'binlog_expire_logs_auto_purge')");
    for (const auto& row : database.rows(query)) variables_[row.at(0)] = row.at(1);
}

std::string server::variable(const std::string& name) const {
    const auto found = variables_.find(name);
    return found == variables_.end() ? std::string() : found->second;
}

void server::require_row_log(std::span<const std::string> databases) const {
    if (variable("binlog_row_metadata").empty())
        throw sdk::bad_config("change capture needs MySQL 8.0 or MariaDB 10.5, but the server is ", variable("version"));
    std::vector<std::string> fixes;
    const auto expect = [&](const std::string& name, std::string_view wanted) {
        if (variable(name) != wanted)
            fixes.push_back(sdk::join(name, " = ", wanted.empty() ? "''" : wanted, " (it is ", variable(name), ')'));
    };
    expect("log_bin", "ON");
    expect("binlog_format", "ROW");
    expect("binlog_row_image", "FULL");
    expect("binlog_row_metadata", "FULL");
    expect("binlog_row_value_options", "");
    if (!is_mariadb()) expect("gtid_mode", "ON");
    if (!fixes.empty()) throw sdk::bad_config("change capture needs these server settings: ", joined(fixes));

    const std::vector<std::string> status = log_status();
    const std::string& included = status.at(2);
    const std::string& excluded = status.at(3);
    for (const std::string& name : databases) {
        const auto is_in = [&](const std::string& list) { return std::ranges::count(broker::split(list, ','), name) > 0; };
        if (included.empty() ? is_in(excluded) : !is_in(included))
            throw sdk::bad_config("the server does not log the database ", broker::quoted(name),
                                  "; change binlog_do_db or binlog_ignore_db");
    }
}

void server::warn_of_unsafe_log(sdk::host_ref host) const {
    if (variable("sync_binlog") != "1")
        host.warn("a power failure of the server can remove committed changes from its binary log; set sync_binlog = 1");
    const std::string setting = variable("log_replica_updates").empty() ? "log_slave_updates" : "log_replica_updates";
    const bool may_be_replica = !is_mariadb() || !variable("gtid_slave_pos").empty();
    if (may_be_replica && variable(setting) == "OFF")
        host.warn(sdk::join("changes that the server replicates from another one are not captured; set ", setting, " = ON"));
}

binlog::gtid_set server::executed() const {
    const statement query = database_.sql(is_mariadb() ? "SELECT @@global.gtid_binlog_pos" : "SELECT @@global.gtid_executed");
    return binlog::gtid_set::parse(database_.rows(query).at(0).at(0));
}

std::vector<std::string> server::log_status() const {
    const bool has_old_syntax = is_mariadb() || variable("version").starts_with("8.0.") || variable("version").starts_with("8.1.");
    const text_rows status = database_.rows(database_.sql(has_old_syntax ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS"));
    if (status.empty()) throw sdk::disconnected("the server has closed its binary log");
    return status[0];
}

log_coordinates server::log_end() const { return coordinates_in(log_status()); }

std::vector<log_coordinates> server::log_files() const {
    std::vector<log_coordinates> files;
    for (const auto& row : database_.rows(database_.sql("SHOW BINARY LOGS"))) files.push_back(coordinates_in(row));
    return files;
}

std::uint64_t server::bytes_after(const log_coordinates& place) const {
    if (!(place < log_end())) return 0;  // the size of an encrypted file includes a header that offsets do not
    std::uint64_t bytes = 0;
    for (const log_coordinates& end : log_files())
        if (place < end) bytes += end.offset - (end.file == place.file ? place.offset : 0);
    return bytes;
}

}  // namespace mqb::sqlx::mysql
