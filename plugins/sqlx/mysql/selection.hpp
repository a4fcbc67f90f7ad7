// The tables that the option `tables` selects. Errors: as for connection.
#pragma once

#include "catalog.hpp"
#include "server.hpp"
#include "settings.hpp"

#include <set>

namespace mqb::sqlx::mysql {

class selection {
public:
    // The references must outlive it.
    selection(sdk::host_ref host, const capture_settings& settings, const server& origin, connection& database);

    // For a name without a table: whether any table of the database is selected.
    bool selects(const table_name& name) const;
    // The name as the server stores it.
    table_name folded(const table_name& name) const;
    std::vector<std::string> databases() const;
    // The existing tables that can be captured.
    std::vector<table_name> list() const { return list_where("table_type = 'BASE TABLE'"); }
    // The tables that the route names but the user may not see, each with its read_obstacle().
    std::map<table_name, std::string> hidden_tables(std::span<const table_name> visible) const;

    // Throws bad_config for a missing privilege, and warns of everything that the capture leaves out.
    void check();
    // Reads the catalog, and warns once of what the capture leaves out of this table.
    std::optional<catalog_table> inspect(connection& session, const table_name& name);
    void warn_once(const std::string& text);
    // For each table that was inspected since the last call: why a mirror cannot repeat its cascades, or an empty text.
    std::map<table_name, std::string> take_cascade_gaps() { return std::exchange(cascade_gaps_, {}); }

private:
    std::vector<table_name> list_where(std::string_view condition) const;
    bool is_in_all_databases(std::string_view database) const;
    void require_readable(const table_name& pattern);
    bool is_first_mention(const std::string& text) const;
    void note_cascade_gap(const table_name& name, const catalog_table& table);
    void warn_of_limits(const table_name& name, const catalog_table& table);

    sdk::host_ref host_;
    const capture_settings& settings_;
    connection& database_;
    std::set<table_name> patterns_;  // the table may be *, and then the database too
    std::vector<std::string> databases_;
    std::map<table_name, std::string> cascade_gaps_;
    mutable std::set<std::string> warnings_;
    bool is_mariadb_, folds_names_;
    bool has_all_databases_ = false;
};

}  // namespace mqb::sqlx::mysql
