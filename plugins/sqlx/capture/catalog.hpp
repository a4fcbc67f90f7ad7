// Reads the tables of a publication and their definitions from PostgreSQL's catalog. Errors: as for connection.
#pragma once

#include "drivers/drivers.hpp"
#include "pgoutput.hpp"
#include "settings.hpp"
#include "snapshot/capture.hpp"

namespace mqb::sqlx {

inline std::string qualified_name(const relation& table) { return table_id{table.schema, table.name}.text(); }

// Such as 15.
int major_version(connection& database);
lsn flushed_position(connection& database);

struct published_table {
    table_id id;
    std::uint32_t oid = 0;
    std::string membership = {};  // changes when the table joins the publication again, or gets another column list or row filter
    bool is_pristine = false;     // it was published from its creation, and has not been altered since
    bool is_readable = true;      // at least one column
    bool is_fully_readable = true;
    table_id root = {};  // of a partition
};

// Whether changes have the column of a pg_attribute row, given the pg_publication `p` and the table's pg_publication_rel `r`.
inline constexpr std::string_view is_sent_sql =
    "coalesce(nullif(to_jsonb(r) -> 'prattrs', 'null') @> to_jsonb(attnum), "
    "attgenerated = '' OR attgenerated::text = to_jsonb(p) ->> 'pubgencols', false)";

// By `exclude_tables`, or as a work table of pg_repack.
bool is_excluded(const capture_config& settings, const table_id& table);

// Takes no table lock, unlike the view pg_publication_tables, so it does not wait for a migration.
std::vector<published_table> published_tables(connection& database, const std::string& publication);
// The text of an oid[].
std::string oid_array(std::span<const published_table> tables);

// Sets the root of a partition. Returns false if the table no longer exists.
bool find_root(connection& database, relation& table);
// Names and types are those of `table`, which can be older than the catalog that supplies the rest.
events::table_definition define_table(connection& database, const relation& table, const capture_config& settings,
                                      bool needs_types = false);
// The rows and columns that the stream has, always with their types, which a marker needs. Nothing if the table is not published.
std::optional<snapshots::table_query> published_query(connection& database, const table_id& table, const capture_config& settings);

// Moves each table behind those that refer to it, as far as cycles allow. Tables without such a relation keep their order.
std::vector<relation*> children_first(connection& database, std::vector<relation*> tables);

}  // namespace mqb::sqlx
