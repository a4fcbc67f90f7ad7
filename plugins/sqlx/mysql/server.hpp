// The settings of a MySQL or MariaDB server and the state of its binary log. Errors: as for connection.
#pragma once

#include "binlog/gtid.hpp"
#include "drivers/drivers.hpp"

namespace mqb::sqlx::mysql {

// Valid only on one server.
struct log_coordinates {
    std::string file;
    std::uint64_t offset = 0;

    // The numbers in file names can outgrow their padding.
    bool operator<(const log_coordinates& other) const noexcept {
        if (file.size() != other.file.size()) return file.size() < other.file.size();
        return std::tie(file, offset) < std::tie(other.file, other.offset);
    }
};

class server {
public:
    // The connection must outlive it.
    explicit server(connection& database);

    // Of those that the constructor reads. Empty if the server has no such variable.
    std::string variable(const std::string& name) const;
    bool is_mariadb() const { return variable("version").find("MariaDB") != std::string::npos; }
    bool folds_table_names() const { return variable("lower_case_table_names") != "0"; }
    std::string identity() const { return variable(is_mariadb() ? "server_id" : "server_uuid"); }
    const std::string& default_database() const noexcept { return default_database_; }

    // Throws bad_config with all settings that prevent a capture of these databases.
    void require_row_log(std::span<const std::string> databases) const;
    void warn_of_unsafe_log(sdk::host_ref host) const;

    binlog::gtid_set executed() const;
    log_coordinates log_end() const;
    // The end of each file, oldest first.
    std::vector<log_coordinates> log_files() const;
    std::uint64_t bytes_after(const log_coordinates& place) const;

private:
    std::vector<std::string> log_status() const;

    connection& database_;
    std::map<std::string, std::string> variables_;
    std::string default_database_;
};

}  // namespace mqb::sqlx::mysql
