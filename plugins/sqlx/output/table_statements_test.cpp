#include "table_statements.hpp"

#include "dialects/dialects.hpp"

#include <doctest/doctest.h>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

// For a full row of the table t(id, v). With `has_key`, `id` is its key and `v` its version.
std::string sql_for(const dialect& language, row_action action, bool has_key) {
    config options{};
    options.columns = "auto";
    if (has_key) options.version_column = "v";
    table_description table{"t", {{"id", type::integer, "integer"}, {"v", type::integer, "integer"}}, {{"id"}}, {"id"}};
    table_statements statements(std::make_shared<const target_table>(std::move(table), options, has_key), language, false);
    table_row row;
    row.clear(2);
    for (const std::size_t index : {0U, 1U}) row.set(index, {type::integer, "1"});
    const row_shape& shape = *statements.shape(action, row, row);
    return shape.head + (shape.kind == row_shape::form::multi ? "(…)" : "") + shape.tail;
}

}  // namespace

TEST_CASE("an upsert leaves a row with a higher version unchanged") {
    CHECK(sql_for(postgres_dialect(), row_action::insert, true) ==
          R"(INSERT INTO t ("id", "v") OVERRIDING SYSTEM VALUE VALUES (…) ON CONFLICT ("id") DO UPDATE SET "v" = excluded."v" )"
          R"(WHERE t."v" IS NULL OR t."v" <= excluded."v")");
    CHECK(sql_for(sqlite_dialect(), row_action::insert, true) ==
          R"(INSERT INTO t ("id", "v") VALUES (…) ON CONFLICT ("id") DO UPDATE SET "v" = excluded."v" )"
          R"(WHERE "v" IS NULL OR "v" <= excluded."v")");
    CHECK(sql_for(mariadb_dialect(), row_action::insert, true) ==
          "INSERT INTO t (`id`, `v`) VALUES (…) ON DUPLICATE KEY UPDATE "
          "`id` = IF(LENGTH('mqb_other_key') * IF(`id` <=> VALUES(`id`), 0, 1) + ~0, `id`, NULL), "
          "`v` = IF(`v` > VALUES(`v`), `v`, VALUES(`v`))");
}

TEST_CASE("a delete without a key removes only one of the equal rows") {
    CHECK(sql_for(postgres_dialect(), row_action::remove_equal, false) ==
          R"(DELETE FROM t WHERE (tableoid, ctid) = (SELECT tableoid, ctid FROM t WHERE "id"::text IS NOT DISTINCT FROM )"
          R"(CAST($1 AS integer)::text AND "v"::text IS NOT DISTINCT FROM CAST($2 AS integer)::text LIMIT 1))");
    CHECK(sql_for(sqlite_dialect(), row_action::remove_equal, false) ==
          R"(DELETE FROM t WHERE (_rowid_) = (SELECT _rowid_ FROM t WHERE "id" IS ? COLLATE BINARY AND "v" IS ? COLLATE BINARY LIMIT 1))");
    CHECK(sql_for(mariadb_dialect(), row_action::remove_equal, false) == "DELETE FROM t WHERE `id` <=> ? AND `v` <=> ? LIMIT 1");
}
