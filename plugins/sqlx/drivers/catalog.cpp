#include "catalog.hpp"

namespace mqb::sqlx {

namespace {

type kind_of_oid_text(const std::string& oid) { return postgres_type(broker::number_in<std::uint32_t>(oid).value_or(0)); }

// After a header of four bytes, the precision has the upper 16 bits and the signed scale the lowest 11.
std::string numeric_declaration(int modifier) {
    const int packed = modifier - 4;
    if (packed < 0) return "numeric";
    const int scale = ((packed & 0x7ff) ^ 0x400) - 0x400;
    return sdk::join("numeric(", packed >> 16, ',', scale, ')');
}

std::string time_declaration(std::string_view name, int modifier) {
    return modifier < 0 ? std::string(name) : sdk::join(name, '(', modifier, ')');
}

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

}  // namespace

// An exact name takes precedence over its lower-case form, which is what an unquoted name means.
std::optional<table_description> describe_postgres_table(connection& database, std::string_view name) {
    const std::string exact = database.language.quote_table(name);
    const std::string folded = name.ends_with('"') ? exact : lower_case(exact);
    statement query =
        database.sql("SELECT c.oid::regclass::text, nspname, relname FROM pg_class c JOIN pg_namespace s ON s.oid = relnamespace");
    query << " WHERE c.oid = coalesce(to_regclass(" << value{type::text, exact} << "), to_regclass(" << value{type::text, folded} << "))";
    const text_rows found = database.rows(query);
    if (found.empty()) return {};
    table_description table{found[0][0], {}, {}, {}, {found[0][1], found[0][2]}};
    // The version is read first, so that a concurrent change makes the description outdated.
    table.version = database.rows(database.sql(database.language.version_query(table))).at(0).at(0);
    table.money = database.money;
    describe_postgres_columns(database, table);
    describe_postgres_keys(database, table);
    return table;
}

std::string postgres_result_type(std::uint32_t oid, int modifier) {
    switch (oid) {
        case 16: return "boolean";
        case 17: return "bytea";
        case 20: return "bigint";
        case 21: return "smallint";
        case 23: return "integer";
        case 26: return "oid";
        case 114: return "json";
        case 700: return "real";
        case 701: return "double precision";
        case 1082: return "date";
        case 1083: return time_declaration("time", modifier);
        case 1114: return time_declaration("timestamp", modifier);
        case 1184: return time_declaration("timestamptz", modifier);
        case 1700: return numeric_declaration(modifier);
        case 2950: return "uuid";
        case 3802: return "jsonb";
        default: return "text";
    }
}

std::string postgres_base_type_query(std::string_view oid, std::string_view modifier) {
    return sdk::join("WITH RECURSIVE levels(oid, modifier, depth) AS (SELECT ", oid, "::oid, ", modifier,
                     ", 0 UNION ALL SELECT d.typbasetype, d.typtypmod, depth + 1 FROM levels JOIN pg_type d USING (oid) "
                     "WHERE d.typtype = 'd') SELECT oid, modifier FROM levels ORDER BY depth DESC LIMIT 1");
}

}  // namespace mqb::sqlx
