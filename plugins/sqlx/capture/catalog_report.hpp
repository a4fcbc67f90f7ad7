// The source's side of a mirror's check and cut-over. Errors: as for connection.
#pragma once

#include "catalog.hpp"
#include "events/catalog_facts.hpp"

namespace mqb::sqlx {

std::vector<mirror::table_report> report_catalog(connection& database, std::span<const published_table> tables,
                                                 const capture_config& settings);
// Those in the schemas of the tables that no default or identity uses.
std::vector<mirror::sequence_report> report_sequences(connection& database, std::span<const mirror::table_report> tables);
mirror::finding wal_retention(connection& database, const capture_config& settings);

}  // namespace mqb::sqlx
