#include "syntax.hpp"

#include "dialects/dialects.hpp"

namespace mqb::sqlx::repair {

namespace {

// The text of a row comes from the output functions, which every type has, and tells NULL from an empty string.
class postgres_syntax final : public syntax {
public:
    postgres_syntax()
        : syntax(postgres_dialect(),
                 {.digest_type = "bytea", .unlogged = "UNLOGGED ", .analyze = "ANALYZE ", .full_identity = " REPLICA IDENTITY FULL"}) {}

    std::string differ(columns compared) const override {
        return sdk::join("(ROW(", list("t", compared), ")::text <> ROW(", list("w", compared), ")::text)");
    }

    std::string digest(std::string_view row, columns compared) const override {
        return sdk::join("sha256(textsend(ROW(", list(row, compared), ")::text))");
    }

    std::string type_like(const column& original, std::size_t /*key_size*/) const override { return original.base_type; }

    std::string type_change(std::string_view quoted_name, std::string_view new_type) const override {
        return sdk::join("ALTER ", quoted_name, " TYPE ", new_type, " USING ", quoted_name, "::text::", new_type);
    }

    statement children_query(const table_description& parent) const override {
        statement query(language);
        query << "SELECT nspname, relname, conname, child.attname, parent.attname FROM to_regclass(" << value{type::text, parent.sql_name}
              << ") root, pg_constraint f JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace s ON s.oid = relnamespace "
                 "CROSS JOIN unnest(conkey, confkey) k(own, other) "
                 "JOIN pg_attribute child ON child.attrelid = conrelid AND child.attnum = own "
                 "JOIN pg_attribute parent ON parent.attrelid = confrelid AND parent.attnum = other "
                 "WHERE contype = 'f' AND conparentid = 0 AND confrelid IN (SELECT root UNION SELECT relid FROM pg_partition_tree(root) "
                 "UNION SELECT relid FROM pg_partition_ancestors(root)) ORDER BY f.oid";
        return query;
    }

    void prepare_session(connection& database, int lock_timeout_ms) const override {
        database.set_parameter("lock_timeout", std::to_string(lock_timeout_ms));
        database.set_parameter("statement_timeout", "0");
        database.set_parameter("jit", "off");
    }
};

class mariadb_syntax final : public syntax {
public:
    mariadb_syntax()
        : syntax(mariadb_dialect(),
                 {.digest_type = "BINARY(32)", .ordered_join = " STRAIGHT_JOIN ", .drop_temporary = "DROP TEMPORARY TABLE IF EXISTS "}) {}

    std::string differ(columns compared) const override {
        std::vector<std::string> terms;
        for (const column& member : compared) terms.push_back(sdk::join(bytes_of("t", member), " <=> ", bytes_of("w", member)));
        return sdk::join("(NOT (", joined(terms, " AND "), "))");
    }

    // Each cell is hashed alone, because a longer string than max_allowed_packet becomes NULL.
    std::string digest(std::string_view row, columns compared) const override {
        std::vector<std::string> parts{"''"};
        for (const column& member : compared) parts.push_back(sdk::join("IFNULL(SHA2(", bytes_of(row, member), ", 256), '-')"));
        return sdk::join("UNHEX(SHA2(", concatenation(parts), ", 256))");
    }

    std::string concatenation(std::span<const std::string> parts) const override { return sdk::join("CONCAT(", joined(parts), ')'); }

    std::string deletion(std::string_view table) const override { return sdk::join("DELETE t FROM ", table, " AS t"); }

    std::string update(std::string_view table, std::string_view work, columns assigned) const override {
        std::vector<std::string> assignments;
        for (const column& member : assigned) assignments.push_back(sdk::join(cell("t", member), " = ", cell("w", member)));
        return sdk::join("UPDATE ", table, " AS t STRAIGHT_JOIN ", work, " AS w SET ", joined(assignments));
    }

    std::string type_like(const column& original, std::size_t key_size) const override {
        if (original.kind == type::json) return "json";
        std::string name = original.declared_type;
        if (name.find('?') != std::string::npos) name = "text";  // the catalog's spelling of a four-byte character in a label
        if (name.ends_with("text") || name.ends_with("blob")) name = language.indexable_type(make_type(language, name), key_size).sql();
        if (!original.collation.empty()) name += " COLLATE " + language.quote(original.collation);
        // Without a default, an old server would update it by itself.
        if (key_size > 0 && name.starts_with("timestamp")) name += " DEFAULT '2000-01-01'";
        return name;
    }

    std::string type_change(std::string_view quoted_name, std::string_view new_type) const override {
        return sdk::join("MODIFY ", quoted_name, ' ', new_type);
    }

    statement children_query(const table_description& parent) const override {
        statement query(language);
        query << "SELECT table_schema, table_name, constraint_name, column_name, referenced_column_name "
                 "FROM information_schema.key_column_usage WHERE referenced_table_name = "
              << value{type::text, parent.location.name} << " AND referenced_table_schema = " << value{type::text, parent.location.schema}
              << " ORDER BY 1, 2, 3";
        return query;
    }

    // A subquery must stay one lookup for each row. MariaDB's cache of them would confuse strings that their collation takes for equal.
    void prepare_session(connection& database, int lock_timeout_ms) const override {
        database.execute(sdk::join("SET optimizer_switch = 'semijoin=off', lock_wait_timeout = ", lock_timeout_ms / 1000 + 1));
        database.execute("/*M! SET optimizer_switch = 'subquery_cache=off,exists_to_in=off', max_statement_time = 0 */");
        database.execute("/*!80000 SET max_execution_time = 0 */");
    }

private:
    // The text of a FLOAT has only six digits.
    std::string bytes_of(std::string_view row, const column& member) const {
        const std::string& declared = member.declared_type;
        const std::string_view widening = declared.starts_with("float") ? " + 0e0" : declared.starts_with("bit") ? " + 0" : "";
        return sdk::join("CAST(", cell(row, member), widening, " AS BINARY)");
    }
};

class sqlite_syntax final : public syntax {
public:
    sqlite_syntax()
        : syntax(sqlite_dialect(), {.digest_type = "TEXT",
                                    .ordered_join = " CROSS JOIN ",
                                    .tables_query = "SELECT '' s, name t FROM sqlite_master WHERE type = 'table'"}) {}

    // The left side decides the collation, and the work table has none.
    std::string differ(columns compared) const override {
        return sdk::join("((", list("w", compared), ") IS NOT (", list("t", compared), "))");
    }

    // It has no hash function, and quote() ends a text at a NUL.
    std::string digest(std::string_view row, columns compared) const override {
        std::vector<std::string> parts{"''"};
        for (const column& member : compared) {
            const std::string name = cell(row, member);
            parts.push_back(sdk::join("iif(typeof(", name, ") = 'text', ';' || hex(", name, "), ',' || quote(", name, "))"));
        }
        return concatenation(parts);
    }

    // Outside a STRICT table, ANY would convert text to numbers.
    std::string type_like(const column& original, std::size_t /*key_size*/) const override {
        return lower_case(original.declared_type) == "any" ? "" : original.declared_type;
    }

    statement children_query(const table_description& parent) const override {
        statement query(language);
        query << "SELECT '', m.name, f.id, `from`, coalesce(`to`, (SELECT name FROM pragma_table_info(f.`table`) WHERE pk = f.seq + 1)) "
                 "FROM sqlite_master m, pragma_foreign_key_list(m.name) f WHERE f.`table` = "
              << value{type::text, parent.location.name} << " COLLATE NOCASE ORDER BY 2, 3";
        return query;
    }

    void prepare_session(connection& database, int lock_timeout_ms) const override {
        database.execute(sdk::join("PRAGMA busy_timeout = ", lock_timeout_ms));
    }
};

}  // namespace

const syntax& syntax::of(const dialect& language) {
    static const postgres_syntax for_postgres;
    static const mariadb_syntax for_mariadb;
    static const sqlite_syntax for_sqlite;
    if (language == postgres_dialect()) return for_postgres;
    if (language == mariadb_dialect()) return for_mariadb;
    return for_sqlite;
}

std::string syntax::cell(std::string_view row, const column& selected) const {
    return sdk::join(row, row.empty() ? "" : ".", language.quote(selected.name));
}

std::string syntax::list(std::string_view row, columns selected) const {
    std::vector<std::string> cells;
    for (const column& member : selected) cells.push_back(cell(row, member));
    return joined(cells);
}

std::string syntax::same_key(columns key) const {
    std::vector<std::string> terms;
    for (const column& member : key) terms.push_back(sdk::join(cell("w", member), " = ", cell("t", member)));
    return joined(terms, " AND ");
}

std::string syntax::update(std::string_view table, std::string_view work, columns assigned) const {
    std::vector<std::string> assignments;
    for (const column& member : assigned) assignments.push_back(sdk::join(cell("", member), " = ", cell("w", member)));
    return sdk::join("UPDATE ", table, " AS t SET ", joined(assignments), " FROM ", work, " AS w");
}

text_rows run_once(connection& database, std::string_view sql) {
    statement query = database.sql(sql);
    query.has_message_values = true;
    return database.rows(query);
}

void analyze_table(connection& database, std::string_view table) {
    const std::string_view command = syntax::of(database.language).text.analyze;
    if (!command.empty()) run_once(database, sdk::join(command, table));
}

std::string companion_name(const dialect& language, table_id work, std::string_view suffix) {
    work.name += suffix;
    return language.quote_table(work.text());
}

void create_companion(connection& database, std::string_view table, lifetime life, std::vector<std::string> definitions, columns copied) {
    const syntax& sql = syntax::of(database.language);
    for (const column& member : copied)
        definitions.push_back(sdk::join(sql.language.quote(member.name), ' ', sql.type_like(member, 0), " NULL"));
    drop_own_table(database, table, life);
    const std::string_view kind = life == lifetime::session ? "TEMPORARY " : sql.text.unlogged;
    run_once(database, sdk::join("CREATE ", kind, "TABLE ", table, " (", joined(definitions), ')', sql.language.text.table_options));
}

void drop_own_table(connection& database, std::string_view table, lifetime life) {
    const std::string_view command =
        life == lifetime::session ? syntax::of(database.language).text.drop_temporary : "DROP TABLE IF EXISTS ";
    run_once(database, sdk::join(command, table));
}

}  // namespace mqb::sqlx::repair
