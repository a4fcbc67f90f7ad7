#include "type_mapping.hpp"

#include "capacity.hpp"
#include "literals.hpp"

namespace mqb::sqlx::schema {

namespace {

sql_type signed_integer_type(const sql_type& source, dialect target) {
    const std::int64_t bits = source.size + (source.is_unsigned ? 1 : 0);
    if (bits > 64) return decimal_type(target, source.whole_digits(), 0);
    if (bits <= 16) return make_type(target, "smallint");
    return make_type(target, bits <= 32 ? "int" : "bigint");
}

sql_type mysql_type_on_postgres(const sql_type& source) {
    constexpr dialect target = dialect::postgres;
    switch (source.group) {
        case family::real: return make_type(target, source.size == 32 ? "real" : "double precision");
        case family::text:
            return source.name.ends_with("char") && source.size > 0 ? make_type(target, "varchar", source.modifiers) : text_type(target);
        case family::binary: return make_type(target, "bytea");
        case family::bits: return make_type(target, "bit", {source.size});
        case family::json: return make_type(target, "jsonb");
        case family::uuid: return make_type(target, "uuid");
        case family::time: return make_type(target, "interval");  // it ranges over ±838 hours
        case family::timestamp: return make_type(target, source.name == "datetime" ? "timestamp" : "timestamptz", {source.scale});
        default: return text_type(target);
    }
}

sql_type type_on_mysql(const sql_type& source) {
    constexpr dialect target = dialect::mariadb;
    constexpr std::int64_t max_varchar = 255;  // longer ones soon exceed the size of a row
    switch (source.group) {
        case family::real: return make_type(target, source.size == 32 ? "float" : "double");
        case family::text: return source.size <= max_varchar ? make_type(target, "varchar", {source.size}) : text_type(target);
        case family::binary: return make_type(target, "longblob");
        case family::bits: return source.name == "bit" && source.size <= 64 ? make_type(target, "bit", {source.size}) : text_type(target);
        case family::json: return make_type(target, "json");
        case family::uuid: return make_type(target, "char", {36});
        case family::time: return source.name == "time" ? make_type(target, "time", {source.scale}) : text_type(target);
        case family::timestamp: return make_type(target, "datetime", {source.scale});
        default: return text_type(target);
    }
}

sql_type type_on_sqlite(const sql_type& source) {
    constexpr dialect target = dialect::sqlite;
    switch (source.group) {
        case family::real: return make_type(target, "double");
        case family::binary: return make_type(target, "blob");
        case family::bits: return source.language == dialect::mariadb ? make_type(target, "blob") : text_type(target);
        case family::json: return make_type(target, "json text");  // `json` alone would have numeric affinity
        case family::timestamp: return make_type(target, "datetime");
        default: return text_type(target);
    }
}

// MySQL lacks MariaDB's UUID, and the catalog shows a four-byte character in a label as a question mark.
bool is_portable_type(const sql_type& source) {
    const auto has_long_character = [](const std::string& label) {
        return label.find_first_of("?\xf0\xf1\xf2\xf3\xf4") != std::string::npos;
    };
    if (source.group == family::choice) return !source.labels.empty() && std::ranges::none_of(source.labels, has_long_character);
    return source.group != family::other && (source.group != family::uuid || source.language == dialect::postgres);
}

// The values of types such as regclass name objects of the source.
std::optional<sql_type> find_postgres_type(connection& database, sql_type source) {
    if (source.group != family::other) return source;
    statement query = database.sql(
        "SELECT format_type(t.oid, -1) FROM pg_type t JOIN pg_namespace n ON n.oid = typnamespace WHERE typtype <> 'p' "
        "AND NOT (nspname = 'pg_catalog' AND typname LIKE 'reg%') AND ");
    query << value{type::text, source.name} << "::text IN (format_type(t.oid, -1), format('%I.%I', nspname, typname))";
    const text_rows found = database.rows(query);
    if (found.empty()) return {};
    source.name = found[0][0];
    return source;
}

// Empty if the server has neither.
std::string find_collation(connection& database, std::string_view name, std::string_view alternative) {
    statement query = database.sql("SELECT collation_name FROM information_schema.collations WHERE collation_name IN (");
    const text_rows found = database.rows(query << value{type::text, name} << ", " << value{type::text, alternative} << ") ORDER BY 1");
    return found.empty() ? "" : quote(dialect::mariadb, found[0][0]);
}

bool needs_collation(const sql_type& wanted) {
    return wanted.language == dialect::mariadb && (wanted.group == family::text || wanted.group == family::choice);
}

}  // namespace

sql_type translated_type(const sql_type& source, dialect target) {
    if (source.language == target && is_portable_type(source)) return source;
    if (source.is_array || source.group == family::other) {
        sql_type result = text_type(target);
        result.is_array = source.is_array && target == dialect::postgres && source.name == "enum";
        return result;
    }
    if (source.group == family::boolean || source.group == family::date) return make_type(target, source.name);
    if (source.group == family::integer) return signed_integer_type(source, target);
    if (source.group == family::decimal) return decimal_type(target, source.whole_digits(), source.scale);
    if (target == dialect::postgres) return mysql_type_on_postgres(source);
    return target == dialect::mariadb ? type_on_mysql(source) : type_on_sqlite(source);
}

sql_type inferred_type(value given, dialect target) {
    if (given.kind == type::boolean) return make_type(target, "boolean");
    if (given.kind == type::json) return translated_type(make_type(dialect::postgres, "jsonb"), target);
    if (given.kind != type::number) return text_type(target);
    sql_type integer = make_type(target, "bigint");
    if (broker::number_in<std::int64_t>(given.data)) return integer;
    if (target == dialect::postgres) return make_type(target, "numeric");
    const std::optional<decimal_number> number = decimal_number::parse(given.data);
    if (!number) return text_type(target);
    if (target == dialect::sqlite) return number->survives_as_real(64) ? make_type(target, "numeric") : text_type(target);
    return decimal_type(target, std::max(number->exponent, integer.whole_digits()), number->scale());
}

sql_type indexable_type(sql_type wanted, std::size_t key_size) {
    constexpr std::int64_t max_index_characters = 768;  // InnoDB indexes 3072 bytes
    const bool is_blob = wanted.name.ends_with("blob");
    if (wanted.language != dialect::mariadb || key_size == 0 || !(is_blob || wanted.name.ends_with("text"))) return wanted;
    const std::int64_t length = max_index_characters / static_cast<std::int64_t>(key_size);
    sql_type result = is_blob ? make_type(wanted.language, "varbinary", {4 * length}) : make_type(wanted.language, "varchar", {length});
    result.collation = wanted.collation;
    return result;
}

sql_type resolved_type(connection& database, const source_column& source) {
    if (database.language == dialect::postgres && source.declared.language == dialect::postgres)
        for (const sql_type* candidate : {&source.declared, &source.base})
            if (auto found = find_postgres_type(database, *candidate)) return std::move(*found);
    sql_type result = translated_type(source.base, database.language);
    if (source.base.language != dialect::mariadb || !needs_collation(result)) return result;
    result.collation = find_collation(database, source.collation, source.collation);
    // In another character set, the same text can need more bytes.
    return result.collation.empty() && result.group == family::text ? type_on_mysql(result) : result;
}

sql_type with_exact_collation(connection& database, sql_type wanted) {
    if (!needs_collation(wanted) || !wanted.collation.empty()) return wanted;
    // utf8mb4_bin ignores trailing spaces.
    wanted.collation = find_collation(database, "utf8mb4_0900_bin", "utf8mb4_nopad_bin");
    if (wanted.collation.empty()) throw sdk::bad_config("auto_create_table: needs MySQL 8.0.17 or MariaDB 10.2, or a later version");
    return wanted;
}

}  // namespace mqb::sqlx::schema
