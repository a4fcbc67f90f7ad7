// The dialect of PostgreSQL.
#include "dialects.hpp"
#include "postgres_text.hpp"
#include "postgres_transaction.hpp"
#include "sql/capacity.hpp"
#include "sql/literals.hpp"

namespace mqb::sqlx {

namespace {

constexpr known_type postgres_types[] = {{"real", family::real, 32},
                                         {"double precision", family::real, 64},
                                         {"text", family::text},
                                         {"bpchar", family::text},
                                         {"bytea", family::binary},
                                         {"varbit", family::bits},
                                         {"jsonb", family::json},
                                         {"timetz", family::time},
                                         {"timestamptz", family::timestamp}};

constexpr dialect_traits postgres_traits{
    .name = "PostgreSQL",
    .origin = changes::origin::postgres,
    .is_server = true,
    .placeholders = placeholder_style::numbered,
    .folds_unquoted_names = true,
    .max_name_bytes = 63,
    .has_pipelines = true,
    .has_copy = true,
    .has_row_locks = true,
    .has_default_in_values = true,
    .indexes_row_comparisons = true,
    .writers = writer_detection::lock_list,
    .alters_constraints = true,
    .needs_foreign_key_index = true,
    .own_types = postgres_types,
    .default_time_scale = 6,
    .enforces_types = true,
    .has_arrays = true,
    .has_domains = true,
    .has_bit_strings = true,
    .has_jdbc_numeric = true,
};

constexpr std::string_view postgres_clock_query = "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint";

constexpr dialect_text postgres_sql{
    .early_commit = "SELECT set_config('lock_timeout', '50ms', true)",
    .insert_override = " OVERRIDING SYSTEM VALUE",
    .row_address = "tableoid, ctid",
    .default_schema = "current_schema()",
    .foreign_key_bypass = "SELECT set_config('session_replication_role', 'replica', true)",
    .foreign_key_bypass_grant = "GRANT SET ON PARAMETER session_replication_role",
    .unchecked_constraint = " NOT VALID",
    .foreign_key_noun = "CONSTRAINT",
    .json_type = "jsonb",
    .binary_type = "BYTEA",
    .hash_type = "BYTEA",
    .queue_columns = "id BIGSERIAL PRIMARY KEY, payload BYTEA, locked_until TIMESTAMPTZ, created_at TIMESTAMPTZ DEFAULT now()",
    .store_entry_columns = "entry_key BYTEA PRIMARY KEY, entry_value BYTEA NOT NULL",
    .epoch_ms_query = postgres_clock_query,
    .store_clock_query = postgres_clock_query,
    .database_name_query = "SELECT current_database()::text",
    .origin_query = "SELECT concat_ws('/', 'postgres', system_identifier, current_database()) FROM pg_control_system()",
    .references_query =
        "SELECT cs.nspname, c.relname, '', ps.nspname, p.relname, '' FROM pg_constraint "
        "JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace cs ON cs.oid = c.relnamespace "
        "LEFT JOIN pg_partition_tree(confrelid) ON true JOIN pg_class p ON p.oid = coalesce(relid::oid, confrelid) "
        "JOIN pg_namespace ps ON ps.oid = p.relnamespace WHERE contype = 'f'",
    .triggers_query =
        "SELECT tgname r, nspname s, relname t FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE NOT tgisinternal AND tgenabled = 'O' AND current_setting('session_replication_role') <> 'replica'",
    .delete_cascades_query =
        "SELECT conrelid::regclass::text r, nspname s, relname t FROM pg_constraint JOIN pg_class c ON c.oid = confrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE confdeltype IN ('c', 'n', 'd') AND current_setting('session_replication_role') <> 'replica'",
    .late_keys_query =
        "SELECT conname r, nspname s, relname t FROM pg_constraint JOIN pg_class c ON c.oid = conrelid "
        "JOIN pg_namespace n ON n.oid = relnamespace "
        "WHERE contype = 'f' AND (condeferrable OR conrelid = confrelid) AND NOT starts_with(conname, 'mqb_') "
        "AND current_setting('session_replication_role') <> 'replica'",
    .closed_tables_query =
        "SELECT relname r, nspname s, relname t FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') "
        "AND NOT (has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'))",
    .rules_remedy =
        "; drop them, or with a PostgreSQL source run ALTER ROLE ... SET session_replication_role = replica for the mirror's user",
};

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

// The condition on pg_locks for the transactions that could still add a row behind the cursor.
std::string writers_condition(connection& database, const table_description& table, const column& cursor, std::vector<std::string>& risks) {
    const std::string here = "database = (SELECT oid FROM pg_database WHERE datname = current_database())";
    if (cursor.kind != type::integer)
        return sdk::join("(pid IS NULL AND ", here,
                         ") OR (locktype = 'virtualxid' AND granted AND pid IN "
                         "(SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL))");
    // nextval() locks its sequence until the transaction ends. Without a known sequence, any writer counts.
    std::string condition = sdk::join("locktype = 'relation' AND mode = 'RowExclusiveLock' AND ", here);
    statement sequences = database.sql("SELECT seqrelid, seqcache FROM pg_sequence WHERE seqrelid = to_regclass(pg_get_serial_sequence(");
    sequences << value{type::text, table.sql_name} << "," << value{type::text, cursor.name} << "))";
    for (const auto& sequence : database.rows(sequences)) {
        condition += " AND relation = " + sequence[0];
        if (sequence[1] != "1")
            risks.push_back(sdk::join("the sequence of ", broker::quoted(cursor.name), " has CACHE ", sequence[1],
                                      ", so its values are used out of order and the cursor can skip rows; set CACHE 1"));
    }
    return condition;
}

class postgres_rules final : public dialect {
public:
    constexpr postgres_rules() noexcept : dialect(postgres_traits, postgres_sql) {}

    // Names and expressions

    std::string_view name_limit_problem(std::string_view name) const override {
        return name.size() > traits.max_name_bytes ? "is longer than 63 bytes" : "";
    }

    bool is_system_schema(std::string_view schema) const override { return schema == "information_schema" || schema.starts_with("pg_"); }

    std::string time_from_now(std::int64_t seconds) const override { return sdk::join("now() + interval '", seconds, " seconds'"); }

    // Writing rows

    std::string checked_upsert_clause(std::string_view table, std::span<const std::string> key, std::span<const std::string> /*exact_key*/,
                                      std::span<const std::string> others, std::string_view version) const override {
        return on_conflict_clause(key, others, version, sdk::join(table, '.', version));
    }

    std::pair<std::string, std::string> exact_comparison(const column& target) const override {
        return {quote(target.name) + "::text IS NOT DISTINCT FROM CAST(", sdk::join(" AS ", target.declared_type, ")::text")};
    }

    // Reading rows

    // The server cannot infer a composite type.
    void append_operand(statement& query, const column& target, value cell) const override {
        query << cell << (cell.kind == type::binary ? "::bytea::" : "::text::") << target.declared_type;
    }

    std::string writers_query(connection& database, const table_description& table, const column& cursor,
                              std::vector<std::string>& risks) const override {
        if (database.rows(database.sql("SELECT pg_is_in_recovery()")).at(0).at(0) == "true") {
            risks.emplace_back(
                "a standby cannot see the primary's open transactions, so the cursor can skip rows; read from the primary, or set "
                "single_writer if rows are committed in the order of the column");
            return {};
        }
        return sdk::join("SELECT virtualtransaction, pid FROM pg_locks WHERE pid IS DISTINCT FROM pg_backend_pid() AND (",
                         writers_condition(database, table, cursor, risks), ')');
    }

    // Sessions

    bool use_server_interval_style(connection& database) const override {
        const statement query = database.sql("SELECT 1 FROM pg_settings WHERE name = 'IntervalStyle' AND reset_val = 'sql_standard'");
        if (database.rows(query).empty()) return false;
        database.set_parameter("IntervalStyle", "sql_standard");
        return true;
    }

    void prepare_mirror_session(connection& database, bool /*creates_tables*/) const override {
        if (database.money.has_cents()) database.set_parameter("lc_monetary", "C");  // as a capture with column_types prints money
        database.set_parameter("row_security", "off");                               // a policy then causes an error instead of hiding rows
    }

    // `local` never waits for a standby, so it cannot block a route that works with `off`.
    std::vector<std::string_view> request_durable_commits(connection& database, bool is_guarded) const override {
        constexpr std::string_view query =
            "SELECT name, source FROM pg_settings WHERE name IN ('fsync', 'synchronous_commit') AND setting = 'off'";
        std::vector<std::string_view> remedies;
        for (const auto& row : database.optional_rows(database.sql(query))) {
            if (row.at(0) == "fsync")
                remedies.emplace_back("set fsync = on");
            else if (!is_guarded && row.at(1) == "client")
                remedies.emplace_back("remove synchronous_commit from the connection's options");
            else if (!is_guarded)
                database.set_parameter("synchronous_commit", "local");
        }
        return remedies;
    }

    std::unique_ptr<guarded_transaction> guard_transactions(connection& database, const guard_settings& settings) const override {
        return std::make_unique<postgres_transaction>(database, settings);
    }

    // The catalog

    statement foreign_key_query(const table_description& table) const override {
        constexpr std::string_view actions =
            " WHEN 'r' THEN 'RESTRICT' WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT' ELSE 'NO ACTION' END";
        statement query(*this);
        // A key that refers to a partitioned table has an internal copy for each partition.
        query << "SELECT conname, nspname, relname, CASE confupdtype" << actions << ", CASE confdeltype" << actions
              << ", condeferrable, child.attname, parent.attname FROM pg_constraint f JOIN pg_class c ON c.oid = confrelid "
                 "JOIN pg_namespace s ON s.oid = relnamespace CROSS JOIN unnest(conkey, confkey) WITH ORDINALITY k(own, other, n) "
                 "JOIN pg_attribute child ON child.attrelid = conrelid AND child.attnum = own "
                 "JOIN pg_attribute parent ON parent.attrelid = confrelid AND parent.attnum = other WHERE contype = 'f' "
                 "AND NOT EXISTS (SELECT FROM pg_constraint p WHERE p.oid = f.conparentid AND p.conrelid = f.conrelid) "
                 "AND conrelid = to_regclass("
              << value{type::text, table.sql_name} << ") ORDER BY conname, n";
        return query;
    }

    statement referrers_query(const table_description& table) const override {
        statement query(*this);
        query << "SELECT 1 FROM pg_constraint WHERE confrelid = to_regclass(" << value{type::text, table.sql_name} << ")";
        return query;
    }

    std::string version_query(const table_description& table) const override {
        return sdk::join(
            "SELECT hashtextextended(concat(array_agg((attname, atttypid, atttypmod) ORDER BY attnum)), 0)::text FROM pg_attribute "
            "WHERE attnum > 0 AND NOT attisdropped AND attrelid = to_regclass(",
            postgres_constant(table.sql_name), ')');
    }

    // Only an error can roll back a pipeline, so the check casts a text that explains itself in the server's log.
    std::string version_assertion(const table_description& table) const override {
        return sdk::join("SELECT ('mqbridge found an altered table: ' || version)::int FROM (", version_query(table),
                         ") present(version) WHERE version <> ", postgres_constant(table.version));
    }

    std::optional<table_generation> generation_of(connection& database, const table_id& /*name*/,
                                                  std::string_view sql_name) const override {
        statement query(*this);
        query << "SELECT oid || '/' || relfilenode, pg_postmaster_start_time() FROM pg_class WHERE oid = to_regclass("
              << value{type::text, sql_name} << ")";
        const text_rows found = database.rows(query);
        if (found.empty()) return {};
        return table_generation{found[0][0], found[0][1]};
    }

    // A partitioned table has no rows of its own, and does not count.
    bool can_have_heirs(connection& database, const table_description& table) const override {
        statement query = database.sql("SELECT 1 FROM pg_class WHERE relkind = 'r' AND oid = to_regclass(");
        return !database.rows(query << value{type::text, table.sql_name} << ")").empty();
    }

    bool has_heirs(connection& database, const table_description& table) const override {
        statement query = database.sql("SELECT 1 FROM pg_class WHERE relkind = 'r' AND relhassubclass AND oid = to_regclass(");
        return !database.rows(query << value{type::text, table.sql_name} << ")").empty();
    }

    // A server that was cloned from the source has the same identifier, but the capture holds no slot there.
    std::optional<statement> capture_query(std::string_view source) const override {
        statement query(*this);
        query << "SELECT 1 FROM pg_replication_slots, pg_control_system() WHERE active AND database = current_database() "
                 "AND concat_ws('/', 'postgres', system_identifier, database, slot_name) = "
              << value{type::text, source};
        return query;
    }

    // Changing tables

    bool has_schema(connection& database, std::string_view name) const override {
        return !database.rows(database.sql("SELECT 1 FROM pg_namespace WHERE nspname = ") << value{type::text, name}).empty();
    }

    std::string widening_ddl(connection& database, const table_description& table, const column& current, const sql_type& wider,
                             const dialect& source) const override {
        const std::string name = quote(current.name);
        std::string ddl = sdk::join("ALTER TABLE ", table.sql_name, " ALTER ", name, " TYPE ", wider.sql());
        statement own_collation = database.sql(
            "SELECT attcollation::regcollation::text FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attcollation <> "
            "typcollation "
            "AND attrelid = to_regclass(");
        own_collation << value{type::text, table.sql_name} << ") AND attname = " << value{type::text, current.name};
        for (const auto& row : database.rows(own_collation)) ddl += " COLLATE " + row[0];
        // MySQL adds bits on the left, and PostgreSQL on the right.
        if (wider.group == family::bits)
            ddl += sdk::join(" USING ", name, source.traits.has_bit_strings ? "::" : "::bigint::", wider.sql());
        return ddl;
    }

    std::string parent_index_ddl(const table_description& table, std::span<const std::string> names) const override {
        return sdk::join("ALTER TABLE ", table.sql_name, " ADD UNIQUE ", name_list(names));
    }

    ddl_error_cause cause_of_ddl_error(const sql_error& error) const override {
        return has_sqlstate(error, "42501") || has_sqlstate(error, "3F000") ? ddl_error_cause::configuration : ddl_error_cause::definition;
    }

    // The bridge's own tables

    std::string limited_deletion(std::string_view table, std::string_view selection) const override {
        return sdk::join("DELETE FROM ", table, " WHERE ctid = ANY(ARRAY(SELECT ctid ", selection, " FOR UPDATE SKIP LOCKED))");
    }

    void append_expiry_condition(statement& removal, std::string_view table, value now) const override {
        removal << "entry_key IN (SELECT entry_key FROM " << table << " WHERE ";
        dialect::append_expiry_condition(removal, table, now);
        removal << " FOR UPDATE SKIP LOCKED)";
    }

    void for_each_hash_query(const std::string& start, values hashes, const std::function<void(const statement&)>& run) const override {
        std::string bytes;
        for (const value hash : hashes) bytes += hash.data;
        statement query(*this);
        query << start << "= ANY(ARRAY(SELECT substr(" << value{type::binary, bytes}
              << "::bytea, n, 16) FROM generate_series(1, length($1::bytea), 16) n))";
        query.has_message_values = true;  // plans it each time: a plan for the empty table would scan the full one
        run(query);
    }

    // Choosing types

    sql_type nearest_type(const sql_type& source) const override {
        switch (source.group) {
            case family::real: return make_type(*this, source.size == 32 ? "real" : "double precision");
            case family::text:
                return source.name.ends_with("char") && source.size > 0 ? make_type(*this, "varchar", source.modifiers) : text_type(*this);
            case family::binary: return make_type(*this, "bytea");
            case family::bits: return make_type(*this, "bit", {source.size});
            case family::json: return make_type(*this, "jsonb");
            case family::uuid: return make_type(*this, "uuid");
            case family::time: return make_type(*this, "interval");  // it ranges over ±838 hours
            case family::timestamp: return make_type(*this, source.name == "datetime" ? "timestamp" : "timestamptz", {source.scale});
            default: return text_type(*this);
        }
    }

    sql_type decimal_of(std::int64_t digits, std::int64_t scale) const override {
        return digits <= 1000 ? make_type(*this, "numeric", {digits, scale}) : make_type(*this, "numeric");
    }

    sql_type type_for_number(std::string_view /*number*/) const override { return make_type(*this, "numeric"); }

    sql_type resolved_type(connection& database, const source_column& source) const override {
        if (*source.declared.language == *this)
            for (const sql_type* candidate : {&source.declared, &source.base})
                if (auto found = find_postgres_type(database, *candidate)) return std::move(*found);
        return dialect::resolved_type(database, source);
    }

    // Any other name is taken for an enum, which the driver reports as a string.
    bool is_known_to_jdbc(const sql_type& own) const override {
        constexpr std::string_view names[] = {"interval", "inet",   "cidr",   "macaddr",  "macaddr8",  "point",  "line",
                                              "lseg",     "box",    "path",   "polygon",  "circle",    "varbit", "tsvector",
                                              "tsquery",  "pg_lsn", "hstore", "geometry", "geography", "ltree",  "vector"};
        constexpr std::string_view range_bounds[] = {"int4", "int8", "num", "ts", "tstz", "date"};
        const auto is_range_of = [&](std::string_view bound) {
            return own.name == sdk::join(bound, "range") || own.name == sdk::join(bound, "multirange");
        };
        return !own.is_array && std::ranges::count(names, own.name) == 0 && std::ranges::none_of(range_bounds, is_range_of);
    }

    // What the database does with a value

    // It also reads yes, no, on, off and their prefixes.
    bool may_be_boolean(std::string_view lower_case_word) const override {
        return lower_case_word.find_first_not_of("01truefalsyno \t\r\n") == std::string_view::npos;
    }

    // NaN, Infinity, 0x1F and 1_000.
    bool may_be_number(std::string_view word) const override {
        const std::string bare = unsigned_word(word);
        return bare.starts_with("nan") || bare.starts_with("inf") || bare.starts_with("0x") || bare.starts_with("0o") ||
               bare.starts_with("0b") || bare.find('_') != std::string::npos;
    }

    std::string_view unstorable_date(std::string_view date) const override { return is_zero_date(date) ? "a zero date" : ""; }

    bool ignores_zone_name(std::string_view timestamp) const override {
        const std::string_view suffix = timestamp.substr(std::min(timestamp.find(':'), timestamp.size()));
        const bool is_utc = suffix.ends_with('Z') || suffix.ends_with("UTC") || suffix.ends_with("GMT");
        return std::ranges::any_of(suffix, base::is_letter) && !is_utc && !suffix.ends_with("BC") && !suffix.ends_with('M');
    }

    bool rounds_text(const sql_type& column_type, std::string_view given) const override {
        return postgres_rounds_value(column_type, given);
    }

    bool rounds_elements(const sql_type& array_type, std::string_view literal) const override {
        return postgres_rounds_elements(array_type, literal);
    }
};

constexpr postgres_rules postgres_instance;

}  // namespace

const dialect& postgres_dialect() noexcept { return postgres_instance; }

std::string postgres_constant(std::string_view text) {
    std::string constant = "E'";
    for (const char c : text) constant.append(c == '\'' || c == '\\' ? 2 : 1, c);
    return constant + '\'';
}

}  // namespace mqb::sqlx
