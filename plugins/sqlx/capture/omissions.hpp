// Names the tables, rows, columns and operations that a capture leaves out.
#pragma once

#include "catalog.hpp"

#include <set>

namespace mqb::sqlx {

// Throws bad_config if the publication makes the server refuse the updates and deletes of a table.
void require_replica_identities(connection& database, const capture_config& settings, std::span<const published_table> published);

// Outlives connections, and takes no table locks. Threads: one. Errors: as for connection.
class omission_report {
public:
    // `settings` must outlive it.
    omission_report(sdk::host_ref host, const capture_config& settings) : host_(host), settings_(settings) {}

    // Warns of each omission that the last call did not find.
    void update(connection& database, std::span<const published_table> captured);
    // For `check --connect`. A route that names its tables leaves out the others on purpose.
    void warn_of_unpublished(connection& database, std::span<const published_table> captured) const;
    // Throws bad_config if a snapshot could not read all rows.
    void require_readable(connection& database, std::span<const published_table> captured) const;

private:
    sdk::host_ref host_;
    const capture_config& settings_;
    std::set<std::pair<std::string_view, std::string>> reported_;  // the warning and its subject
};

}  // namespace mqb::sqlx
