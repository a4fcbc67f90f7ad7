#include "catalog.hpp"

namespace mqb::sqlx {

namespace {

type kind_of_oid_text(const std::string& oid) { return postgres_type(broker::number_in<std::uint32_t>(oid).value_or(0)); }

void describe_postgres_columns(connection& database, table_description& table) {
    statement query = database.sql(
        "SELECT attname, base.oid, typcategory = 'A', format_type(atttypid, atttypmod), attgenerated <> '', attnotnull, attidentity, "
        "format_type(base.oid, base.modifier), pg_get_expr(adbin, adrelid), element.oid FROM pg_attribute ");
    query << "CROSS JOIN LATERAL (" << postgres_base_type_query("atttypid", "atttypmod") << ") base JOIN pg_type t ON t.oid = base.oid "
          << "CROSS JOIN LATERAL (" << postgres_base_type_query("t.typelem", "-1") << ") element "
          << "LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum "
          << "WHERE attnum > 0 AND NOT attisdropped AND attrelid = to_regclass(" << value{type::text, table.sql_name}
          << ") ORDER BY attnum";
    for (const auto& row : database.rows(query)) {
        const bool is_array = row[2] == "true";
        table.columns.push_back({.name = row[0],
                                 .kind = is_array ? type::array : kind_of_oid_text(row[1]),
                                 .declared_type = row[3],
                                 .is_generated = row[4] == "true",
                                 .is_nullable = row[5] != "true",
                                 .has_default = !row[6].empty() || !row[8].empty(),
                                 .is_always_identity = row[6] == "a",
                                 .element_kind = is_array ? kind_of_oid_text(row[9]) : type::text,
                                 .base_type = row[7],
                                 .default_sql = row[8]});
    }
}

void describe_postgres_keys(connection& database, table_description& table) {
    statement query = database.sql(
        "SELECT indexrelid, attname, indisprimary FROM pg_index CROSS JOIN unnest(indkey) WITH ORDINALITY k(number, n) "
        "JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE indisunique AND indisvalid AND indpred IS NULL "
        "AND indexprs IS NULL AND n <= indnkeyatts AND indrelid = to_regclass(");
    query << value{type::text, table.sql_name} << ") ORDER BY 1, n";
    std::string index;
    for (const auto& row : database.rows(query)) {
        if (std::exchange(index, row[0]) != row[0]) table.unique_keys.emplace_back();
        table.unique_keys.back().push_back(row[1]);
        if (row[2] == "true") table.primary_key.push_back(row[1]);
    }
}

// One row for each column of each key, with the members of foreign_key in their order.
statement foreign_key_query(dialect language, const table_description& table) {
    constexpr std::string_view actions =
        " WHEN 'r' THEN 'RESTRICT' WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT' ELSE 'NO ACTION' END";
    const value schema{type::text, table.location.schema};
    const value name{type::text, table.location.name};
    statement query(language);
    if (language == dialect::postgres) {
        // A key that refers to a partitioned table has an internal copy for each partition.
        query << "SELECT conname, nspname, relname, CASE confupdtype" << actions << ", CASE confdeltype" << actions
              << ", condeferrable, child.attname, parent.attname FROM pg_constraint f JOIN pg_class c ON c.oid = confrelid "
                 "JOIN pg_namespace s ON s.oid = relnamespace CROSS JOIN unnest(conkey, confkey) WITH ORDINALITY k(own, other, n) "
                 "JOIN pg_attribute child ON child.attrelid = conrelid AND child.attnum = own "
                 "JOIN pg_attribute parent ON parent.attrelid = confrelid AND parent.attnum = other WHERE contype = 'f' "
                 "AND NOT EXISTS (SELECT FROM pg_constraint p WHERE p.oid = f.conparentid AND p.conrelid = f.conrelid) "
                 "AND conrelid = to_regclass("
              << value{type::text, table.sql_name} << ") ORDER BY conname, n";
    } else if (language == dialect::mariadb) {
        // MariaDB hides the actions from a user who may only read, which leaves them empty.
        query << "SELECT k.constraint_name, k.referenced_table_schema, k.referenced_table_name, update_rule, delete_rule, 'false', "
                 "column_name, referenced_column_name FROM information_schema.key_column_usage k "
                 "LEFT JOIN information_schema.referential_constraints r ON r.constraint_name = k.constraint_name "
              << "AND r.constraint_schema = " << schema << " AND r.table_name = " << name << " WHERE k.table_schema = " << schema
              << " AND k.table_name = " << name << " AND k.referenced_table_name IS NOT NULL ORDER BY 1, ordinal_position";
    } else {
        query << "SELECT id, '', `table`, on_update, on_delete, 'false', `from`, "
                 "coalesce(`to`, (SELECT name FROM pragma_table_info(f.`table`) WHERE pk = f.seq + 1)) FROM pragma_foreign_key_list("
              << name << ") f ORDER BY id, seq";
    }
    return query;
}

}  // namespace

// An exact name takes precedence over its lower-case form, which is what an unquoted name means.
std::optional<table_description> describe_postgres_table(connection& database, std::string_view name) {
    const std::string exact = quote_table(dialect::postgres, name);
    const std::string folded = name.ends_with('"') ? exact : lower_case(exact);
    statement query =
        database.sql("SELECT c.oid::regclass::text, nspname, relname FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace");
    query << " WHERE c.oid = coalesce(to_regclass(" << value{type::text, exact} << "), to_regclass(" << value{type::text, folded} << "))";
    const text_rows found = database.rows(query);
    if (found.empty()) return {};
    table_description table{found[0][0], {}, {}, {}, {found[0][1], found[0][2]}};
    // The version is read first, so that a concurrent change makes the description outdated.
    table.version = database.rows(database.sql(version_query(dialect::postgres, table))).at(0).at(0);
    describe_postgres_columns(database, table);
    describe_postgres_keys(database, table);
    return table;
}

std::string postgres_base_type_query(std::string_view oid, std::string_view modifier) {
    return sdk::join("WITH RECURSIVE levels(oid, modifier, depth) AS (SELECT ", oid, "::oid, ", modifier,
                     ", 0 UNION ALL SELECT d.typbasetype, d.typtypmod, depth + 1 FROM levels JOIN pg_type d USING (oid) "
                     "WHERE d.typtype = 'd') SELECT oid, modifier FROM levels ORDER BY depth DESC LIMIT 1");
}

std::string version_query(dialect language, const table_description& table) {
    if (language == dialect::mariadb) return sdk::join("SELECT * FROM ", table.sql_name, " LIMIT 0");
    if (language == dialect::sqlite)
        return sdk::join("SELECT group_concat(name || ' ' || type) FROM pragma_table_xinfo(",
                         string_constant(language, table.location.name), ')');
    return sdk::join(
        "SELECT hashtextextended(concat(array_agg((attname, atttypid, atttypmod) ORDER BY attnum)), 0)::text FROM pg_attribute "
        "WHERE attnum > 0 AND NOT attisdropped AND attrelid = to_regclass(",
        string_constant(language, table.sql_name), ')');
}

sql_error outdated_table_error() {
    sql_error error(sdk::status::disconnected, "the definition of the table has changed");
    error.is_outdated = true;
    return error;
}

std::string string_constant(dialect language, std::string_view text) {
    const bool has_escapes = language == dialect::postgres;
    std::string constant = has_escapes ? "E'" : "'";
    for (const char c : text) {
        if (c == '\'' || (c == '\\' && has_escapes)) constant += c;
        constant += c;
    }
    return constant + '\'';
}

// Only an error can roll back a PostgreSQL pipeline, so the check there casts a text that explains itself in the server's log.
statement connection::version_check(const table_description& table) const {
    statement check = sql(version_query(language, table));
    check.expected_version = table.version;
    if (language == dialect::postgres)
        check.sql = sdk::join("SELECT ('mqbridge found an altered table: ' || version)::int FROM (", check.sql,
                              ") present(version) WHERE version <> ", string_constant(language, table.version));
    return check;
}

std::vector<foreign_key> connection::foreign_keys(const table_description& table) {
    std::vector<foreign_key> keys;
    for (const auto& row : rows(foreign_key_query(language, table))) {
        if (keys.empty() || keys.back().name != row[0]) keys.push_back({row[0], {row[1], row[2]}, row[3], row[4], row[5] == "true"});
        keys.back().columns.push_back(row[6]);
        keys.back().parent_columns.push_back(row[7]);
    }
    return keys;
}

}  // namespace mqb::sqlx
