#include "sql/type_mapping.hpp"

#include "dialects.hpp"
#include "sql/capacity.hpp"

#include <doctest/doctest.h>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

struct mapping_example {
    std::string_view given, on_postgres, on_mariadb, on_sqlite;
};

void check_mappings(const std::function<sql_type(std::string_view, const dialect&)>& map, std::initializer_list<mapping_example> examples) {
    for (const mapping_example& example : examples) {
        INFO(example.given);
        CHECK(map(example.given, postgres_dialect()).sql() == example.on_postgres);
        CHECK(map(example.given, mariadb_dialect()).sql() == example.on_mariadb);
        CHECK(map(example.given, sqlite_dialect()).sql() == example.on_sqlite);
    }
}

auto translation_from(const dialect& source) {
    return [&source](std::string_view name, const dialect& target) { return translated_type(parse_type(source, name).value(), target); };
}

// Empty if the column stays as it is.
std::string widening(const dialect& language, std::string_view current, std::string_view wanted) {
    const std::optional<sql_type> wider = widened(parse_type(language, current).value(), parse_type(language, wanted).value());
    return wider ? wider->sql() : "";
}

}  // namespace

TEST_CASE("a type of PostgreSQL maps to one that holds all its values") {
    check_mappings(translation_from(postgres_dialect()), {
                                                             {"smallint", "smallint", "smallint", "smallint"},
                                                             {"integer", "integer", "int", "int"},
                                                             {"boolean", "boolean", "boolean", "boolean"},
                                                             {"real", "real", "float", "double"},
                                                             {"numeric(15,2)", "numeric(15,2)", "decimal(15,2)", "numeric(15,2)"},
                                                             {"numeric(16,2)", "numeric(16,2)", "decimal(16,2)", "text"},
                                                             {"numeric(66,0)", "numeric(66,0)", "longtext", "text"},
                                                             {"numeric(40,31)", "numeric(40,31)", "longtext", "text"},
                                                             {"numeric", "numeric", "longtext", "text"},
                                                             {"character varying(255)", "varchar(255)", "varchar(255)", "text"},
                                                             {"character varying(256)", "varchar(256)", "longtext", "text"},
                                                             {"bytea", "bytea", "longblob", "blob"},
                                                             {"bit(64)", "bit(64)", "bit(64)", "text"},
                                                             {"bit(65)", "bit(65)", "longtext", "text"},
                                                             {"jsonb", "jsonb", "json", "json text"},
                                                             {"uuid", "uuid", "char(36)", "text"},
                                                             {"time without time zone", "time", "time(6)", "text"},
                                                             {"time with time zone", "timetz", "longtext", "text"},
                                                             {"timestamp(3) with time zone", "timestamptz(3)", "datetime(3)", "datetime"},
                                                             {"integer[]", "integer[]", "longtext", "text"},
                                                             {"inet", "text", "longtext", "text"},
                                                         });
}

TEST_CASE("a type of MySQL maps to one that holds all its values") {
    check_mappings(translation_from(mariadb_dialect()), {
                                                            {"tinyint unsigned", "smallint", "tinyint unsigned", "smallint"},
                                                            {"smallint unsigned", "int", "smallint unsigned", "int"},
                                                            {"int(10) unsigned zerofill", "bigint", "int(10) unsigned zerofill", "bigint"},
                                                            {"bigint unsigned", "numeric(20,0)", "bigint unsigned", "text"},
                                                            {"double", "double precision", "double", "double"},
                                                            {"char(4)", "varchar(4)", "char(4)", "text"},
                                                            {"mediumtext", "text", "mediumtext", "text"},
                                                            {"enum('a','it''s')", "text", "enum('a','it''s')", "text"},
                                                            {"enum('?')", "text", "longtext", "text"},
                                                            {"varbinary(9)", "bytea", "varbinary(9)", "blob"},
                                                            {"bit(10)", "bit(10)", "bit(10)", "blob"},
                                                            {"uuid", "uuid", "char(36)", "text"},
                                                            {"time(3)", "interval", "time(3)", "text"},
                                                            {"datetime", "timestamp(0)", "datetime", "datetime"},
                                                            {"timestamp(6)", "timestamptz(6)", "timestamp(6)", "datetime"},
                                                        });
}

TEST_CASE("a JSON number gets a type that keeps its digits") {
    const auto infer = [](std::string_view number, const dialect& target) { return inferred_type({type::number, number}, target); };
    check_mappings(infer, {
                              {"9223372036854775807", "bigint", "bigint", "bigint"},
                              {"9223372036854775809", "numeric", "decimal(19,0)", "text"},
                              {"12.50", "numeric", "decimal(20,1)", "numeric"},
                              {"0.12345678901234567891", "numeric", "decimal(39,20)", "text"},
                              {"1e70", "numeric", "longtext", "numeric"},
                          });
}

TEST_CASE("the text and binary columns of a MySQL key share the 3072 bytes of an index") {
    const auto indexable = [](const dialect& language, std::string_view name, std::size_t key_size) {
        return language.indexable_type(make_type(language, name), key_size).sql();
    };
    CHECK(indexable(mariadb_dialect(), "longtext", 0) == "longtext");
    CHECK(indexable(mariadb_dialect(), "longtext", 1) == "varchar(768)");
    CHECK(indexable(mariadb_dialect(), "longblob", 3) == "varbinary(1024)");
    CHECK(indexable(postgres_dialect(), "text", 1) == "text");
}

TEST_CASE("a column widens to a type for both its old and its new values, and never narrows") {
    CHECK(widening(postgres_dialect(), "integer", "bigint") == "bigint");
    CHECK(widening(postgres_dialect(), "bigint", "integer").empty());
    CHECK(widening(postgres_dialect(), "numeric(10,2)", "numeric(6,4)") == "numeric(12,4)");
    CHECK(widening(postgres_dialect(), "real", "numeric(10,2)") == "text");
    CHECK(widening(postgres_dialect(), "date", "timestamp(3)") == "timestamp(3)");
    CHECK(widening(postgres_dialect(), "integer", "bigint[]").empty());
    CHECK(widening(mariadb_dialect(), "int unsigned", "int") == "bigint");
    CHECK(widening(mariadb_dialect(), "timestamp(3)", "datetime") == "datetime(3)");
    CHECK(widening(mariadb_dialect(), "enum('a','b')", "enum('B','c')") == "enum('a','B','c')");
    CHECK(widening(sqlite_dialect(), "int", "bigint").empty());
}

TEST_CASE("a text with more than a type is refused") {
    for (const std::string_view text : {"", "int; DROP TABLE t", "numeric(1,2,3)", "varchar(10", "int('a')", "\"open"}) {
        INFO(text);
        CHECK_FALSE(parse_type(postgres_dialect(), text).has_value());
    }
}
