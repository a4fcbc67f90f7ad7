// The source's side of a mirror's check and cut-over. Errors: as for connection.
#pragma once

#include "catalog.hpp"
#include "events/catalog_facts.hpp"

namespace mqb::sqlx {

std::vector<mirror::table_report> report_catalog(connection& database, std::span<const published_table> tables, capture_config settings);
mirror::finding wal_retention(connection& database, const capture_config& settings);

}  // namespace mqb::sqlx
