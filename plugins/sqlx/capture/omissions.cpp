#include "omissions.hpp"

namespace mqb::sqlx {

namespace {

// What the queries below read besides the publication `p` and the `captured` tables. to_jsonb reaches columns of newer versions.
constexpr std::string_view omission_views =
    "tables AS (SELECT c.*, c.oid::regclass::text AS name, nullif(to_jsonb(r) -> 'prattrs', 'null') AS list, "
    "to_jsonb(r) ->> 'prqual' AS filter, EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident)) "
    "AS has_key FROM captured JOIN pg_class c USING (oid) CROSS JOIN p "
    "LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = c.oid), "
    "columns AS (SELECT attrelid, attnum, attgenerated, name || '.' || quote_ident(attname) AS name, coalesce(list @> "
    "to_jsonb(attnum), "
    "attgenerated = '' OR attgenerated::text = to_jsonb(p) ->> 'pubgencols', false) AS is_sent "
    "FROM p, tables t JOIN pg_attribute ON attrelid = t.oid WHERE attnum > 0 AND NOT attisdropped) ";

struct omission {
    std::string_view query;  // returns the subjects
    std::string_view problem;
    std::string_view advice = {};
    bool affects_snapshot = false;
    bool is_repaired = false;
};

constexpr omission unreadable_tables{
    "SELECT name FROM tables WHERE NOT has_schema_privilege(relnamespace, 'USAGE') "
    "OR oid IN (SELECT attrelid FROM columns WHERE is_sent AND NOT has_column_privilege(attrelid, attnum, 'SELECT'))",
    "the user cannot read a snapshot or an unchanged large value from ", "; grant SELECT on the table and USAGE on its schema"};
constexpr omission secured_tables{"SELECT name FROM tables WHERE row_security_active(oid)",
                                  "row-level security prevents reading a snapshot or an unchanged large value from ",
                                  "; give the user BYPASSRLS"};
constexpr omission unpublished_tables{
    "SELECT c.oid::regclass::text FROM p, pg_class c WHERE NOT puballtables AND relkind IN ('r', 'p') AND relpersistence <> 't' "
    "AND c.oid >= 16384 AND CASE WHEN pubviaroot THEN NOT relispartition ELSE relkind = 'r' END AND c.oid NOT IN (TABLE captured)",
    "the publication leaves out the tables ", "; add them with ALTER PUBLICATION, or list the wanted ones in the option tables"};
constexpr omission unidentified_tables{
    "SELECT t.oid::regclass::text FROM p, pg_class t WHERE (pubupdate OR pubdelete) AND relkind = 'r' AND relpersistence = 'p' "
    "AND (t.oid IN (TABLE captured) OR relispartition AND pg_partition_root(t.oid) IN (TABLE captured)) "
    "AND relreplident <> 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE "
    "indrelid = t.oid AND indimmediate AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END)",
    "the server refuses UPDATE and DELETE on a published table without a replica identity: ",
    "; give it a primary key or REPLICA IDENTITY FULL"};

constexpr omission known_omissions[] = {
    unreadable_tables,
    secured_tables,
    {"SELECT name FROM p, LATERAL (VALUES ('insert', pubinsert), ('update', pubupdate), ('delete', pubdelete), ('truncate', pubtruncate)) "
     "operation(name, is_sent) WHERE NOT is_sent",
     "the publication leaves out the operations ", "; see its parameter `publish`"},
    {"SELECT name FROM tables WHERE filter IS NOT NULL", "a row filter of the publication leaves out rows of ", "", true},
    {"SELECT name FROM columns WHERE NOT is_sent AND attgenerated = ''", "a column list of the publication leaves out ", "", true},
    {"SELECT name FROM columns WHERE NOT is_sent AND attgenerated <> ''", "the publication leaves out the generated columns ",
     "; PostgreSQL 18 sends stored ones with publish_generated_columns = stored", true},
    {"SELECT c.oid::regclass::text FROM p, pg_class c WHERE (relkind IN ('f', 'm') OR relkind = 'r' AND relpersistence = 'u') "
     "AND (puballtables OR pg_partition_root(c.oid) IN (SELECT pg_partition_root(oid) FROM captured))",
     "PostgreSQL publishes no unlogged table, foreign table or materialized view, which leaves out ", "", true},
    {"SELECT name FROM tables WHERE relkind = 'p'", "the publication leaves out the truncate, drop or detachment of a single partition of ",
     "", false, true},
    {"SELECT name FROM tables WHERE NOT has_key", "messages have no key, and an interrupted snapshot starts again, for ",
     "; add a primary key"},
    {"SELECT name FROM p, tables WHERE (pubupdate OR pubdelete) AND relkind = 'p' AND relreplident <> 'f' AND NOT has_key",
     "updates and deletes identify no row, even if the partitions have keys, for ",
     "; give the partitioned table a primary key, or use a publication without publish_via_partition_root"},
    unidentified_tables,
    {"SELECT name FROM tables JOIN pg_index ON indrelid = oid WHERE indisprimary AND NOT indimmediate", "the primary key of ",
     " is deferrable, so two rows can have the same key within a transaction, and an upsert would lose one"},
};

std::string describe_omission(const omission& kind, std::span<const std::string> subjects) {
    constexpr std::size_t max_named = 50;
    std::string names = joined(subjects.first(std::min(subjects.size(), max_named)));
    if (subjects.size() > max_named) names += sdk::join(" and ", subjects.size() - max_named, " more");
    return sdk::join(kind.problem, names, kind.advice);
}

std::vector<std::string> find_subjects(connection& database, const capture_config& settings, std::span<const published_table> captured,
                                       std::string_view query) {
    const std::string oids = oid_array(captured);
    statement whole = database.sql("WITH p AS (SELECT * FROM pg_publication WHERE pubname = ");
    whole << value{type::text, settings.publication} << "), captured(oid) AS (SELECT unnest(" << value{type::text, oids} << "::oid[])), "
          << omission_views << query << " ORDER BY 1";
    std::vector<std::string> subjects;
    database.query(whole, [&](columns, values row) { subjects.emplace_back(row[0].data); });
    return subjects;
}

}  // namespace

void require_replica_identities(connection& database, const capture_config& settings, std::span<const published_table> published) {
    const std::vector<std::string> tables = find_subjects(database, settings, published, unidentified_tables.query);
    if (tables.empty()) return;
    throw sdk::bad_config("the publication is not created, because ", describe_omission(unidentified_tables, tables),
                          settings.has_table_option ? ", or create the publication yourself"
                                                    : ", name only the other tables in the route, or set publish_keyless_tables: true",
                          " if its rows are only ever inserted");
}

void omission_report::update(connection& database, std::span<const published_table> captured) {
    decltype(reported_) present;
    for (const omission& kind : known_omissions) {
        if (settings_.mode() == capture_mode::snapshot && !kind.affects_snapshot) continue;
        if (settings_.repair && kind.is_repaired) continue;
        std::vector<std::string> subjects = find_subjects(database, settings_, captured, kind.query);
        for (const std::string& subject : subjects) present.emplace(kind.problem, subject);
        std::erase_if(subjects, [&](const std::string& subject) { return reported_.contains({kind.problem, subject}); });
        if (!subjects.empty()) host_.warning(describe_omission(kind, subjects));
    }
    reported_ = std::move(present);
}

void omission_report::warn_of_unpublished(connection& database, std::span<const published_table> captured) const {
    if (settings_.names_tables()) return;
    const std::vector<std::string> tables = find_subjects(database, settings_, captured, unpublished_tables.query);
    if (!tables.empty()) host_.warning(describe_omission(unpublished_tables, tables));
}

void omission_report::require_readable(connection& database, std::span<const published_table> captured) const {
    for (const omission& kind : {unreadable_tables, secured_tables}) {
        const std::vector<std::string> tables = find_subjects(database, settings_, captured, kind.query);
        if (!tables.empty()) throw sdk::bad_config(describe_omission(kind, tables));
    }
}

}  // namespace mqb::sqlx
