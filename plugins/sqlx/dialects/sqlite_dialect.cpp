// The dialect of SQLite.
#include "dialects.hpp"
#include "mysql_types.hpp"
#include "sql/capacity.hpp"
#include "sql/connection.hpp"
#include "sql/literals.hpp"

#include <sys/stat.h>

namespace mqb::sqlx {

namespace {

constexpr dialect_traits sqlite_traits{
    .name = "SQLite",
    .placeholders = placeholder_style::either,
    .indexes_row_comparisons = true,
    .own_types = mysql_types,
    .stores_nul = true,
    .rounds_to_integers = true,
};

constexpr dialect_text sqlite_sql{
    .begin = "BEGIN IMMEDIATE",
    .row_address = "_rowid_",
    .foreign_key_switch = "PRAGMA foreign_keys = ",
    .foreign_key_noun = "FOREIGN KEY",
    .json_type = "json text",  // `json` alone would have numeric affinity
    .binary_type = "LONGBLOB",
    .hash_type = "BLOB",
    .queue_columns =
        "id INTEGER PRIMARY KEY AUTOINCREMENT, payload BLOB, locked_until DATETIME, created_at DATETIME DEFAULT CURRENT_TIMESTAMP",
    .epoch_ms_query = "SELECT CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER)",
    .database_name_query = "SELECT file FROM pragma_database_list WHERE name = 'main'",
    .triggers_query = "SELECT name r, '' s, tbl_name t FROM sqlite_master WHERE type = 'trigger'",
    .delete_cascades_query =
        "SELECT m.name r, '' s, k.\"table\" t FROM sqlite_master m, pragma_foreign_key_list(m.name) k "
        "WHERE k.on_delete NOT IN ('NO ACTION', 'RESTRICT')",
};

class sqlite_rules final : public dialect {
public:
    constexpr sqlite_rules() noexcept : dialect(sqlite_traits, sqlite_sql) {}

    // Names and expressions

    std::string_view name_limit_problem(std::string_view name) const override {
        return name.size() > 255 ? "is longer than 255 bytes" : "";
    }

    // It has none, and a template of `table` may not name those of MySQL either.
    bool is_system_schema(std::string_view schema) const override { return mariadb_dialect().is_system_schema(schema); }

    std::string time_from_now(std::int64_t seconds) const override {
        return sdk::join("strftime('%Y-%m-%d %H:%M:%f', 'now', '+", seconds, " seconds')");
    }

    // Writing rows

    std::string checked_upsert_clause(std::string_view /*table*/, std::span<const std::string> key,
                                      std::span<const std::string> /*exact_key*/, std::span<const std::string> others,
                                      std::string_view version) const override {
        return on_conflict_clause(key, others, version, version);
    }

    std::pair<std::string, std::string> exact_comparison(const column& target) const override {
        return {quote(target.name) + " IS ", " COLLATE BINARY"};
    }

    // Reading rows

    // A view has none.
    std::string_view hidden_row_key(connection& database, const table_description& table) const override {
        statement query = database.sql("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ");
        query << value{type::text, table.location.name} << " COLLATE NOCASE";
        return database.rows(query).empty() ? "" : "rowid";
    }

    // Sessions

    std::vector<std::string_view> request_durable_commits(connection& database, bool /*is_guarded*/) const override {
        database.execute("PRAGMA synchronous = EXTRA");  // FULL does not flush the removal of a rollback journal, which is the commit
        return {};
    }

    // The catalog

    statement foreign_key_query(const table_description& table) const override {
        statement query(*this);
        query << "SELECT id, '', `table`, on_update, on_delete, 'false', `from`, "
                 "coalesce(`to`, (SELECT name FROM pragma_table_info(f.`table`) WHERE pk = f.seq + 1)) FROM pragma_foreign_key_list("
              << value{type::text, table.location.name} << ") f ORDER BY id, seq";
        return query;
    }

    statement referrers_query(const table_description& table) const override {
        statement query(*this);
        query << "SELECT 1 FROM sqlite_master m, pragma_foreign_key_list(m.name) k WHERE k.\"table\" = "
              << value{type::text, table.location.name} << " COLLATE NOCASE";
        return query;
    }

    std::string version_query(const table_description& table) const override {
        return sdk::join("SELECT group_concat(name || ' ' || type) FROM pragma_table_xinfo(", delimited_name(table.location.name, '\''),
                         ')');
    }

    std::optional<table_generation> generation_of(connection& database, const table_id& /*name*/,
                                                  std::string_view /*sql_name*/) const override {
        const text_rows found =
            database.rows(database.sql("SELECT schema_version, file FROM pragma_schema_version, pragma_database_list WHERE name = 'main'"));
        if (found.empty()) return {};
        const std::string& path = found[0][1];
        struct stat file {};
        return table_generation{found[0][0], ::stat(path.c_str(), &file) == 0 ? std::to_string(file.st_ino) : path};
    }

    // Changing tables

    bool has_schema(connection& /*database*/, std::string_view name) const override {
        if (lower_case(name) == "main") return true;
        throw sdk::bad_config("table: SQLite has no schemas; replace the dot after ", broker::quoted(name), " with an underscore");
    }

    std::string widening_ddl(connection& /*database*/, const table_description& table, const column& current, const sql_type& /*wider*/,
                             const dialect& /*source*/) const override {
        throw sdk::rejected("SQLite cannot alter the column ", broker::quoted(current.name), " of ", table.sql_name);
    }

    std::string parent_index_ddl(const table_description& table, std::span<const std::string> names) const override {
        const std::string index = quote(sdk::join(table.location.name, '_', joined(names, "_"), "_key"));
        return sdk::join("CREATE UNIQUE INDEX ", index, " ON ", table.sql_name, ' ', name_list(names));
    }

    // The statement can be part of an open transaction.
    void run_ddl(connection& database, const std::string& ddl) const override { database.query(database.sql(ddl)); }

    ddl_error_cause cause_of_ddl_error(const sql_error& error) const override {
        return has_any_part(error.what(), {"readonly database"}) ? ddl_error_cause::configuration : ddl_error_cause::definition;
    }

    // The bridge's own tables

    std::string limited_deletion(std::string_view table, std::string_view selection) const override {
        return sdk::join("DELETE FROM ", table, " WHERE rowid IN (SELECT rowid ", selection, ')');
    }

    // Choosing types

    // It ignores lengths, and converts a value by the affinity that parts of the type's name imply.
    sql_type type_of(const column& described) const override {
        sql_type result = parse_type(*this, described.declared_type).value_or(make_type(*this, ""));
        result.size = unlimited;
        result.scale = unlimited;
        if (result.group == family::date || result.group == family::timestamp || result.name.empty() || result.name == "any") return result;
        switch (described.kind) {
            case type::text: result.group = family::text; break;
            case type::binary: result.group = family::binary; break;
            default: result.group = has_any_part(result.name, {"real", "floa", "doub"}) ? family::real : family::decimal;
        }
        return result;
    }

    sql_type nearest_type(const sql_type& source) const override {
        switch (source.group) {
            case family::real: return make_type(*this, "double");
            case family::binary: return make_type(*this, "blob");
            case family::bits: return source.language->traits.has_bit_strings ? text_type(*this) : make_type(*this, "blob");
            case family::json: return make_type(*this, text.json_type);
            case family::timestamp: return make_type(*this, "datetime");
            default: return text_type(*this);
        }
    }

    sql_type decimal_of(std::int64_t digits, std::int64_t scale) const override {
        return digits <= 15 ? make_type(*this, "numeric", {digits, scale}) : text_type(*this);
    }

    sql_type type_for_number(std::string_view number) const override {
        const std::optional<base::decimal_digits> parsed = parse_decimal(number);
        return parsed && survives_as_real(*parsed, 64) ? make_type(*this, "numeric") : text_type(*this);
    }

    // What the database does with a value

    bool has_numeric_affinity(const column& described) const override {
        const std::string name = lower_case(described.declared_type);
        if (name.empty() || name == "any") return false;
        return has_any_part(name, {"int"}) || !has_any_part(name, {"char", "clob", "text", "blob"});
    }

    bool may_be_number(std::string_view /*word*/) const override { return true; }
};

constexpr sqlite_rules sqlite_instance;

}  // namespace

const dialect& sqlite_dialect() noexcept { return sqlite_instance; }

}  // namespace mqb::sqlx
