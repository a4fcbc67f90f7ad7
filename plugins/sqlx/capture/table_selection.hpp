// Selects the tables that a route names, and their partitions, from a publication that may have more.
#pragma once

#include "catalog.hpp"

#include <set>

namespace mqb::sqlx {

// A change can be older than the catalog. A table therefore matches by its OID, which survives a rename, or by its name, which survives
// a replacement. Threads: one. Errors: as for connection.
class table_selection {
public:
    // For one connection. Throws bad_config if the publication has none of the tables. The references must outlive it.
    table_selection(sdk::host_ref host, const capture_config& settings, connection& database);

    // The selected tables that are published now.
    std::vector<published_table> tables();
    // Sets the table's root and whether it is selected.
    void classify(relation& table);
    // For each change. Reports those that it skips.
    bool admits(const relation& table);
    bool has_name(const relation& table) const { return listed_.empty() || names_.contains({table.schema, table.name}); }
    // Identifies the selection. Empty if it is the whole publication.
    std::string signature() const;
    // Whether the constructor has warned of a table that the route names and the server has, but whose changes cannot arrive.
    // A listed table does not count if it or one of its partitions `was_captured`.
    bool lacks_existing_table(const std::function<bool(const table_id&)>& was_captured) const;

private:
    text_rows add_listed_tables();
    std::set<std::string> published_oids();

    sdk::host_ref host_;
    const capture_config& settings_;
    connection& database_;
    std::string listed_;  // quoted names, separated by commas; empty for all tables
    std::set<std::string> oids_;
    std::set<std::pair<std::string, std::string>> names_;
    std::set<std::uint32_t> undecidable_;  // tables that may have been selected, until their gap is reported
    text_rows unpublished_;                // of add_listed_tables(), for the listed tables that the publication lacks
    bool has_others_ = false;
    bool may_have_lost_tables_ = false;  // a listed table is missing, or has partitions
    bool has_warned_ = false;
};

}  // namespace mqb::sqlx
