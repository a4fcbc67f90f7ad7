// The dialect of MariaDB and MySQL.
#include "dialects.hpp"
#include "mariadb_columns.hpp"
#include "mariadb_errors.hpp"
#include "mariadb_transaction.hpp"
#include "mysql_types.hpp"
#include "sql/capacity.hpp"
#include "sql/literals.hpp"
#include "sql/scanner.hpp"

#include <mysqld_error.h>

#include <charconv>

namespace mqb::sqlx {

namespace {

constexpr dialect_traits mariadb_traits{
    .name = "MySQL",
    .origin = changes::origin::mysql,
    .is_server = true,
    .name_quote = '`',
    .has_backslash_escapes = true,
    .has_row_locks = true,
    .has_default_in_values = true,
    .checks_columns_without_rows = true,
    .coerces_comparisons = true,
    .writers = writer_detection::locking_read,
    .has_inline_indexes = true,
    .has_invisible_columns = true,
    .alters_constraints = true,
    .own_types = mysql_types,
    .enforces_types = true,
    .has_type_attributes = true,
    .stores_nul = true,
    .rounds_to_integers = true,
};

constexpr dialect_text mariadb_sql{
    .dummy_table = " FROM DUAL",
    .share_lock = " LOCK IN SHARE MODE",
    .default_schema = "DATABASE()",
    .foreign_key_switch = "SET foreign_key_checks = ",
    .table_options = " ENGINE = InnoDB",
    .foreign_key_noun = "FOREIGN KEY",
    .long_text_type = "longtext",
    .json_type = "json",
    .exact_text_type = "TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
    .binary_type = "LONGBLOB",
    .hash_type = "BINARY(16)",
    .queue_columns =
        "id BIGINT AUTO_INCREMENT PRIMARY KEY, payload LONGBLOB, locked_until DATETIME(3), created_at DATETIME(3) DEFAULT NOW(3)",
    .store_entry_columns = "entry_key VARBINARY(3000) PRIMARY KEY, entry_value LONGBLOB NOT NULL",
    .epoch_ms_query = "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000",
    .store_clock_query = "SELECT CAST(UNIX_TIMESTAMP(NOW(3)) * 1000 AS SIGNED)",
    .database_name_query = "SELECT DATABASE()",
    .origin_query =
        "SELECT '' /*!80000 , CONCAT('mysql/', @@server_uuid) */ "
        "/*M! , CONCAT('mysql/', @@server_id), CONCAT('mysql/', @@server_id, '@', @@hostname, ':', @@port) */",
    .references_query =
        "SELECT table_schema, table_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name "
        "FROM information_schema.key_column_usage WHERE referenced_table_name IS NOT NULL",
    .triggers_query = "SELECT trigger_name r, event_object_schema s, event_object_table t FROM information_schema.triggers",
    .delete_cascades_query =
        "SELECT table_name r, unique_constraint_schema s, referenced_table_name t FROM information_schema.referential_constraints "
        "WHERE delete_rule IN ('CASCADE', 'SET NULL')",
};

// Empty if the server has neither.
std::string find_collation(connection& database, std::string_view name, std::string_view alternative) {
    statement query = database.sql("SELECT collation_name FROM information_schema.collations WHERE collation_name IN (");
    const text_rows found = database.rows(query << value{type::text, name} << ", " << value{type::text, alternative} << ") ORDER BY 1");
    return found.empty() ? "" : database.language.quote(found[0][0]);
}

bool needs_collation(const sql_type& wanted) { return wanted.group == family::text || wanted.group == family::choice; }

// The catalog lists the labels as SQL constants. It has `?` for a character beyond U+FFFF, so such a label is looked up in the rows.
// A label that no longer exists counts as the lowest, which repeats rows instead of skipping them.
std::string number_of_labels(connection& database, const table_description& table, const column& source, const owned_value& cell) {
    const std::string_view labels = std::string_view(source.declared_type).substr(source.declared_type.find('(') + 1);
    const bool is_set = source.declared_type.starts_with("set(");
    std::uint64_t number = 0;
    for (std::string_view rest = cell.data;;) {
        const std::string_view label = is_set ? rest.substr(0, rest.find(',')) : rest;
        statement search = database.sql("SELECT FIELD(CAST(");
        search << value{type::text, label} << " AS BINARY), " << labels;
        const std::uint64_t index = broker::number_in<std::uint64_t>(database.rows(search).at(0).at(0)).value_or(0);
        if (index == 0) break;
        number |= is_set ? std::uint64_t{1} << (index - 1) : index;
        if (label.size() == rest.size()) return std::to_string(number);
        rest.remove_prefix(label.size() + 1);
    }
    statement lookup = database.sql(sdk::join("SELECT ", database.language.ordering_expression(source), " FROM ", table.sql_name));
    lookup << " WHERE CAST(CONVERT(" << database.language.quote(source.name) << " USING utf8mb4) AS BINARY) = " << cell.view()
           << " LIMIT 1";
    const text_rows found = database.rows(lookup);
    return found.empty() ? "0" : found[0].at(0);
}

// The first number of a JSON text that is neither a 64-bit integer nor a double.
std::optional<std::string_view> overlong_json_number(std::string_view json) {
    bool is_in_string = false;
    for (scanner input{json}; !input.rest.empty();) {
        if (input.skip("\"")) {
            is_in_string = !is_in_string;
        } else if (is_in_string || !scanner{input.rest}.skip_one_of("-0123456789")) {
            input.take(input.rest.starts_with('\\') ? 2 : 1);
        } else {
            const std::string_view text = input.take(input.rest.find_first_not_of("+-.0123456789eE"));
            if (broker::number_in<std::int64_t>(text) || broker::number_in<std::uint64_t>(text)) continue;
            if (const auto number = parse_decimal(text); number && !survives_as_real(*number, 64)) return text;
        }
    }
    return {};
}

// False: the server refuses named locks, as some cluster servers do.
bool take_named_lock(connection& database, const std::string& name_sql) {
    text_rows result;
    try {
        result = database.rows(database.sql(sdk::join("SELECT GET_LOCK(", name_sql, ", @@lock_wait_timeout)")));
    } catch (const sql_error& failed) {
        if (failed.answer == sdk::status::retry || failed.is_excessive) throw;
        database.execute("DO 0");  // throws if the connection has failed
        return false;
    }
    if (result.at(0).at(0) != "1") throw sdk::retry_later("another writer is still altering the table");
    return true;
}

void run_and_restore(connection& database, const std::function<void()>& work, const std::string& restoration) {
    try {
        work();
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::disconnected) database.execute(restoration);
        throw;
    }
    database.execute(restoration);
}

class mariadb_rules final : public dialect {
public:
    constexpr mariadb_rules() noexcept : dialect(mariadb_traits, mariadb_sql) {}

    // Names and expressions

    std::string_view name_limit_problem(std::string_view name) const override {
        if (name.ends_with(' ')) return "ends with a space";
        return text_length(name) > 64 ? "is longer than 64 characters" : "";
    }

    bool is_system_schema(std::string_view schema) const override {
        return schema == "information_schema" || schema == "mysql" || schema == "sys" || schema == "performance_schema";
    }

    std::string time_from_now(std::int64_t seconds) const override { return sdk::join("NOW(3) + INTERVAL ", seconds, " SECOND"); }

    // Writing rows

    std::string upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const override {
        std::vector<std::string> assignments;
        for (const std::string& name : others) assignments.push_back(sdk::join(name, " = VALUES(", name, ')'));
        if (assignments.empty()) assignments.push_back(sdk::join(key[0], " = ", key[0]));
        return " ON DUPLICATE KEY UPDATE " + joined(assignments);
    }

    // The server would also update a row that collides on another unique index. Assigning the version does not change the condition.
    std::string checked_upsert_clause(std::string_view /*table*/, std::span<const std::string> key, std::span<const std::string> exact_key,
                                      std::span<const std::string> others, std::string_view version) const override {
        std::vector<std::string> assignments{same_key_assertion(key, exact_key)};
        for (const std::string& name : others) {
            std::string assigned = sdk::join("VALUES(", name, ')');
            if (!version.empty()) assigned = sdk::join("IF(", version, " > VALUES(", version, "), ", name, ", ", assigned, ')');
            assignments.push_back(sdk::join(name, " = ", assigned));
        }
        return " ON DUPLICATE KEY UPDATE " + joined(assignments);
    }

    // Under NO_AUTO_VALUE_ON_ZERO, the DEFAULT of an AUTO_INCREMENT column is 0.
    std::string_view missing_value(const column& target) const override {
        const bool is_numbered = target.kind == type::integer && target.has_default && target.default_sql.empty();
        return is_numbered ? "NULL" : "DEFAULT";
    }

    std::pair<std::string, std::string> exact_comparison(const column& target) const override {
        const std::string name = quote(target.name);
        if (!target.collation.empty()) return {sdk::join("CAST(CONVERT(", name, " USING utf8mb4) AS BINARY) <=> CAST("), " AS BINARY)"};
        if (target.declared_type == "json") return {name + " <=> CAST(", " AS JSON)"};
        if (target.declared_type.starts_with("float")) return {name + " <=> CAST(", " AS FLOAT)"};
        return {name + " <=> ", ""};
    }

    // Reading rows

    std::string value_expression(const column& source) const override {
        const bool is_padded = source.declared_type.ends_with("zerofill") || source.declared_type.starts_with("year");
        const bool is_float = source.declared_type.starts_with("float");  // a sum would have the digits of a DOUBLE
        return quote(source.name) + (is_padded && !is_float ? " + 0" : "");
    }

    std::string ordering_expression(const column& source) const override {
        const std::string name = quote(source.name);
        for (const std::string_view prefix : {"enum(", "set(", "bit("})
            if (source.declared_type.starts_with(prefix)) return sdk::join("CAST(", name, " AS UNSIGNED)");
        return source.declared_type.starts_with("float") ? name + " + 0e0" : name;
    }

    // The server can compare a decimal with a string as floating-point numbers.
    void append_operand(statement& query, const column& target, value cell) const override {
        const std::string& declared = target.declared_type;
        if (declared.starts_with("decimal("))
            query << "CAST(" << cell << " AS " << declared.substr(0, declared.find(' ')) << ")";
        else
            query << cell;
    }

    // The server sorts ENUM, SET and BIT by their numbers, and compares a FLOAT as a DOUBLE.
    owned_value comparable(connection& database, const table_description& table, const column& source,
                           const owned_value& cell) const override {
        const std::string& declared = source.declared_type;
        if (declared.starts_with("enum(") || declared.starts_with("set("))
            return owned_value({type::integer, number_of_labels(database, table, source, cell)});
        if (declared.starts_with("bit(") && cell.kind == type::binary)
            return owned_value({type::integer, std::to_string(number_of_bits(cell.data))});
        if (!declared.starts_with("float")) return cell;
        float number = 0;
        std::from_chars(cell.data.data(), cell.data.data() + cell.data.size(), number);
        return owned_value({type::number, sdk::join(double{number})});
    }

    void check_share_locks(connection& database, const table_description& table, std::vector<std::string>& risks) const override {
        statement query = database.sql("SELECT 1 FROM information_schema.tables WHERE engine = 'InnoDB' AND NOT @@read_only");
        query << " AND table_schema = " << value{type::text, table.location.schema};
        query << " AND table_name = " << value{type::text, table.location.name};
        if (database.rows(query).empty())
            risks.emplace_back(
                "the cursor can skip late commits in a view, another engine or a replica; read an InnoDB table on the primary");
    }

    // Sessions

    bool use_server_char_padding(connection& database) const override {
        const text_rows modes = database.rows(database.sql("SELECT @@GLOBAL.sql_mode"));
        if (modes.at(0).at(0).find("PAD_CHAR_TO_FULL_LENGTH") == std::string::npos) return false;
        database.execute("SET sql_mode = CONCAT(@@sql_mode, ',PAD_CHAR_TO_FULL_LENGTH')");
        return true;
    }

    void prepare_mirror_session(connection& database, bool creates_tables) const override {
        database.execute("SET sql_mode = REPLACE(REPLACE(@@sql_mode, 'NO_ZERO_DATE', ''), 'NO_ZERO_IN_DATE', '')");
        // MySQL 8.4 otherwise refuses to refer to a parent by an index that is not unique, and to alter such a parent.
        if (creates_tables) database.execute("/*!80400 SET restrict_fk_on_non_standard_key = OFF */");
    }

    // Recovery rolls back a transaction that the binary log lacks.
    std::vector<std::string_view> request_durable_commits(connection& database, bool /*is_guarded*/) const override {
        constexpr std::string_view query = "SELECT @@innodb_flush_log_at_trx_commit IN (0, 2), @@log_bin AND @@sync_binlog <> 1";
        std::vector<std::string_view> remedies;
        for (const auto& row : database.optional_rows(database.sql(query))) {
            if (row.at(0) == "1") remedies.emplace_back("set innodb_flush_log_at_trx_commit = 1");
            if (row.at(1) == "1") remedies.emplace_back("set sync_binlog = 1");
        }
        return remedies;
    }

    std::unique_ptr<guarded_transaction> guard_transactions(connection& database, const guard_settings& settings) const override {
        return std::make_unique<mariadb_transaction>(database, settings);
    }

    // The catalog

    statement foreign_key_query(const table_description& table) const override {
        const value schema{type::text, table.location.schema};
        const value name{type::text, table.location.name};
        statement query(*this);
        // MariaDB hides the actions from a user who may only read, which leaves them empty.
        query << "SELECT k.constraint_name, k.referenced_table_schema, k.referenced_table_name, update_rule, delete_rule, 'false', "
                 "column_name, referenced_column_name FROM information_schema.key_column_usage k "
                 "LEFT JOIN information_schema.referential_constraints r ON r.constraint_name = k.constraint_name "
              << "AND r.constraint_schema = " << schema << " AND r.table_name = " << name << " WHERE k.table_schema = " << schema
              << " AND k.table_name = " << name << " AND k.referenced_table_name IS NOT NULL ORDER BY 1, ordinal_position";
        return query;
    }

    statement referrers_query(const table_description& table) const override {
        statement query(*this);
        query << "SELECT 1 FROM information_schema.key_column_usage WHERE referenced_table_name = "
              << value{type::text, table.location.name} << " AND referenced_table_schema = " << value{type::text, table.location.schema};
        return query;
    }

    // It has no rows, and the version is a hash of the result's metadata.
    std::string version_query(const table_description& table) const override {
        return sdk::join("SELECT * FROM ", table.sql_name, " LIMIT 0");
    }

    // The creation time has whole seconds, so a new table gets a new generation each time.
    std::optional<table_generation> generation_of(connection& database, const table_id& name,
                                                  std::string_view /*sql_name*/) const override {
        statement query(*this);
        query << "SELECT CONCAT(create_time, IF(create_time BETWEEN NOW() - INTERVAL 1 SECOND AND NOW(), NOW(6), '')), @@server_id "
                 "FROM information_schema.tables WHERE table_name = "
              << value{type::text, name.name} << " AND table_schema = ";
        append_schema(query, name.schema);
        const text_rows found = database.rows(query);
        if (found.empty()) return {};
        return table_generation{found[0][0], found[0][1]};
    }

    // A server that was cloned from the source has the same identifier, but the capture holds no lock there.
    std::optional<statement> capture_query(std::string_view source) const override {
        statement query(*this);
        query << "SELECT 1 FROM DUAL WHERE IS_USED_LOCK(SHA2(" << value{type::text, source} << ", 256))";
        return query;
    }

    std::string column_that_replaces_zero(connection& database, const table_id& table) const override {
        statement query =
            database.sql("SELECT column_name, @@sql_mode FROM information_schema.columns WHERE extra LIKE '%auto_increment%'");
        query << " AND table_name = " << value{type::text, table.name} << " AND table_schema = ";
        append_schema(query, table.schema);
        const text_rows found = database.rows(query);
        if (found.empty() || has_any_part(found[0][1], {"NO_AUTO_VALUE_ON_ZERO"})) return {};
        return found[0][0];
    }

    // Changing tables

    bool has_schema(connection& database, std::string_view name) const override {
        statement query = database.sql("SELECT 1 FROM information_schema.schemata WHERE schema_name = ");
        return !database.rows(query << value{type::text, name}).empty();
    }

    std::string column_type_sql(connection& database, const sql_type& wanted) const override {
        // Without this setting, the server would make the column NOT NULL and update it by itself.
        if (wanted.name == "timestamp") database.execute("SET explicit_defaults_for_timestamp = ON");
        return with_exact_collation(database, wanted).sql();
    }

    std::string widening_ddl(connection& database, const table_description& table, const column& current, const sql_type& wider,
                             const dialect& /*source*/) const override {
        return mariadb_widening_ddl(database, table, current, wider);
    }

    // A MySQL source can have duplicates in these columns. With a unique index, an upsert would merge those rows.
    std::string parent_index_ddl(const table_description& table, std::span<const std::string> names) const override {
        return sdk::join("ALTER TABLE ", table.sql_name, " ADD INDEX ", name_list(names));
    }

    void run_ddl(connection& database, const std::string& ddl) const override {
        statement attributed = database.sql(ddl);
        attributed.has_message_values = true;
        database.query(attributed);
    }

    // LOCK TABLES would need another privilege and block readers. So this takes a named lock, which only other bridges respect, and
    // waits for a running migration with an empty ALTER TABLE. One that starts during the check is not noticed.
    void run_checked_ddl(connection& database, const table_description& table, const std::function<void()>& check,
                         const std::string& ddl) const override {
        const auto work = [&] {
            database.execute("ALTER TABLE " + table.sql_name);
            check();
            run_ddl(database, ddl);
        };
        const std::string name = sdk::join("'mqb_alter_", broker::hex_of(sdk::id_from_text(table.location.text()).data()), '\'');
        if (take_named_lock(database, name))
            run_and_restore(database, work, sdk::join("DO RELEASE_LOCK(", name, ')'));
        else
            work();
    }

    void without_foreign_key_checks(connection& database, const std::function<void()>& work) const override {
        database.execute("SET @mqb_checks = @@foreign_key_checks, foreign_key_checks = 0");
        run_and_restore(database, work, "SET foreign_key_checks = @mqb_checks");
    }

    ddl_error_cause cause_of_ddl_error(const sql_error& error) const override {
        if (has_any_part(error.what(), {"command denied", "Access denied", "Unknown database"})) return ddl_error_cause::configuration;
        const bool is_too_large = error.number == ER_TOO_BIG_ROWSIZE || error.number == ER_TOO_LONG_KEY;
        return is_too_large ? ddl_error_cause::size : ddl_error_cause::definition;
    }

    // The catalog hides a table from a user without privileges on it.
    std::string_view creation_advice(const sql_error& error) const override {
        return error.number == ER_TABLEACCESS_DENIED_ERROR ? "; if it exists, grant SELECT, INSERT, UPDATE and DELETE on it" : "";
    }

    // The bridge's own tables

    std::string limited_deletion(std::string_view /*table*/, std::string_view selection) const override {
        return sdk::join("DELETE ", selection);
    }

    // Choosing types

    // MySQL lacks MariaDB's UUID, and the catalog shows a four-byte character in a label as a question mark.
    bool is_portable(const sql_type& own) const override {
        const auto has_long_character = [](const std::string& label) {
            return label.find_first_of("?\xf0\xf1\xf2\xf3\xf4") != std::string::npos;
        };
        if (own.group == family::choice) return !own.labels.empty() && std::ranges::none_of(own.labels, has_long_character);
        return own.group != family::other && own.group != family::uuid;
    }

    sql_type nearest_type(const sql_type& source) const override {
        constexpr std::int64_t max_varchar = 255;  // longer ones soon exceed the size of a row
        switch (source.group) {
            case family::real: return make_type(*this, source.size == 32 ? "float" : "double");
            case family::text: return source.size <= max_varchar ? make_type(*this, "varchar", {source.size}) : text_type(*this);
            case family::binary: return make_type(*this, "longblob");
            case family::bits: return source.name == "bit" && source.size <= 64 ? make_type(*this, "bit", {source.size}) : text_type(*this);
            case family::json: return make_type(*this, "json");
            case family::uuid: return make_type(*this, "char", {36});
            case family::time: return source.name == "time" ? make_type(*this, "time", {source.scale}) : text_type(*this);
            case family::timestamp: return make_type(*this, "datetime", {source.scale});
            default: return text_type(*this);
        }
    }

    sql_type decimal_of(std::int64_t digits, std::int64_t scale) const override {
        return digits <= 65 && scale <= 30 ? make_type(*this, "decimal", {digits, scale}) : text_type(*this);
    }

    sql_type type_for_number(std::string_view number) const override {
        const std::optional<base::decimal_digits> parsed = parse_decimal(number);
        if (!parsed) return text_type(*this);
        return decimal_type(*this, std::max(parsed->whole_digits(), make_type(*this, "bigint").whole_digits()), -parsed->exponent);
    }

    sql_type indexable_type(sql_type wanted, std::size_t key_size) const override {
        constexpr std::int64_t max_index_characters = 768;  // InnoDB indexes 3072 bytes
        const bool is_blob = wanted.name.ends_with("blob");
        if (key_size == 0 || !(is_blob || wanted.name.ends_with("text"))) return wanted;
        const std::int64_t length = max_index_characters / static_cast<std::int64_t>(key_size);
        sql_type result = is_blob ? make_type(*this, "varbinary", {4 * length}) : make_type(*this, "varchar", {length});
        result.collation = wanted.collation;
        return result;
    }

    sql_type resolved_type(connection& database, const source_column& source) const override {
        sql_type result = dialect::resolved_type(database, source);
        if (*source.base.language != *this || !needs_collation(result)) return result;
        result.collation = find_collation(database, source.collation, source.collation);
        // In another character set, the same text can need more bytes.
        return result.collation.empty() && result.group == family::text ? nearest_type(result) : result;
    }

    sql_type with_exact_collation(connection& database, sql_type wanted) const override {
        if (!needs_collation(wanted) || !wanted.collation.empty()) return wanted;
        // utf8mb4_bin ignores trailing spaces.
        wanted.collation = find_collation(database, "utf8mb4_0900_bin", "utf8mb4_nopad_bin");
        if (wanted.collation.empty()) throw sdk::bad_config("create: needs MySQL 8.0.17 or MariaDB 10.2, or a later version");
        return wanted;
    }

    std::optional<collation_loss> compare_collations(std::string_view current, std::string_view source) const override {
        if (current == "utf8mb4_0900_bin" || current == "utf8mb4_nopad_bin") return {};
        return collation_loss{.merges_case = current.ends_with("_ci") && !source.ends_with("_ci"),
                              .lacks_characters = source.starts_with("utf8mb4") && !current.starts_with("utf8mb4")};
    }

    // What the database does with a value

    // The server reads a double, in which the shortest text of a float can be out of range or unequal to the stored value.
    value number_parameter(const sql_type& column_type, value given, std::string& scratch) const override {
        if (column_type.name != "float") return given;
        float nearest = 0;
        if (std::from_chars(given.data.data(), given.data.data() + given.data.size(), nearest).ec != std::errc{}) return given;
        scratch = sdk::join(static_cast<double>(nearest));
        return {type::text, scratch};
    }

    std::string_view unstorable_date(std::string_view date) const override {
        scanner input{date};
        const std::size_t year_digits = input.digits().size();
        const bool is_late = year_digits > 4 && year_digits < 8 && input.skip("-");
        return is_late || date.ends_with("infinity") || date.ends_with(" BC") ? "a date that is infinite, BC or after 9999" : "";
    }

    bool holds_instant(const sql_type& column_type, std::int64_t epoch_seconds) const override {
        return column_type.name != "timestamp" || (epoch_seconds > 0 && epoch_seconds <= INT32_MAX);
    }

    // MySQL stores the numbers of a document in binary, whereas MariaDB keeps its text and declares the column as text.
    std::optional<std::string_view> rounded_json_number(const sql_type& column_type, std::string_view json) const override {
        if (column_type.name != "json") return {};
        return overlong_json_number(json);
    }
};

constexpr mariadb_rules mariadb_instance;

}  // namespace

const dialect& mariadb_dialect() noexcept { return mariadb_instance; }

}  // namespace mqb::sqlx
