// All that differs between the databases: capabilities, SQL text and types. dialects/ has one subclass for each database.
#pragma once

#include "changes/change.hpp"
#include "sql_type.hpp"
#include "statement.hpp"
#include "table.hpp"

#include <memory>

namespace mqb::sqlx {

class connection;
class guarded_transaction;
struct guard_settings;

enum class placeholder_style : std::uint8_t { numbered, anonymous, either };  // $1 or ?

// How a cursor learns of the open transactions that could still add rows behind it.
enum class writer_detection : std::uint8_t {
    unnecessary,   // there is one writer at a time
    lock_list,     // dialect::writers_query lists them
    locking_read,  // a read with dialect_text::share_lock waits for their rows
};

struct dialect_traits {
    std::string_view name = {};
    changes::origin origin = changes::origin::unknown;
    bool is_server = false;  // with logins and information_schema, and not a file

    char name_quote = '"';
    placeholder_style placeholders = placeholder_style::anonymous;
    bool has_backslash_escapes = false;  // in ordinary string constants
    bool folds_unquoted_names = false;   // to lower case
    std::size_t max_name_bytes = 192;

    bool has_pipelines = false;  // connection::submit returns early, and leaves a transaction that was already open uncommitted
    bool has_copy = false;
    bool has_row_locks = false;                // FOR UPDATE, also with SKIP LOCKED
    bool has_default_in_values = false;        // INSERT ... VALUES (DEFAULT)
    bool checks_columns_without_rows = false;  // an INSERT that omits a required column fails even if it selects no row
    bool indexes_row_comparisons = false;      // (a, b) > (?, ?)
    bool coerces_comparisons = false;          // a value that does not fit the column's type is converted silently
    writer_detection writers = writer_detection::unnecessary;

    bool has_inline_indexes = false;  // in CREATE TABLE
    bool has_invisible_columns = false;
    bool alters_constraints = false;       // it can add keys to an existing table
    bool needs_foreign_key_index = false;  // it does not index the referring columns by itself

    std::span<const known_type> own_types = {};  // besides the standard ones
    std::int64_t default_time_scale = 0;
    bool enforces_types = false;       // otherwise any column stores any value, and lengths are ignored
    bool has_type_attributes = false;  // UNSIGNED, ZEROFILL and comments
    bool has_arrays = false, has_domains = false;
    bool has_bit_strings = false;  // a BIT value is a string of digits, and not a number
    bool stores_nul = false;       // in text
    bool rounds_to_integers = false;
    bool has_jdbc_numeric = false;  // its JDBC driver reports decimals as NUMERIC, and not as DECIMAL
};

// An empty text means that the database lacks the feature or needs no such clause.
struct dialect_text {
    std::string_view begin = "BEGIN";
    // As the first statement for connection::submit, it has the commit sent with the statements. The transaction fails instead of
    // waiting for a lock, where it could outlive a crashed bridge. Its errors do not tell a failed version check from a bad row.
    std::string_view early_commit = {};
    std::string_view insert_override = {};  // lets an INSERT assign identity columns
    std::string_view dummy_table = {};      // for a SELECT with WHERE and without a table
    std::string_view row_address = {};      // empty: UPDATE and DELETE take a LIMIT
    std::string_view share_lock = {};
    std::string_view default_schema = "''";

    // A database skips foreign keys either for a session, by a command that 0 or 1 completes, or for a transaction.
    std::string_view foreign_key_switch = {}, foreign_key_bypass = {};
    std::string_view foreign_key_bypass_grant = {};  // gives the privilege for it

    std::string_view table_options = {};
    std::string_view unchecked_constraint = {};  // exempts the existing rows
    std::string_view foreign_key_noun = {};      // after DROP

    std::string_view long_text_type = "text", json_type = {};
    std::string_view exact_text_type = "TEXT", binary_type = {}, hash_type = {};  // in the bridge's own tables
    std::string_view queue_columns = {}, store_entry_columns = {};

    std::string_view epoch_ms_query = {}, store_clock_query = {};
    std::string_view database_name_query = {};
    std::string_view origin_query = {};  // one row with each text by which a capture's origin can name this database or its server
    // The schema, table and column of each reference, and the same of its parent. Columns are empty if cascades are logged.
    std::string_view references_query = {};

    // These give the name of a rule as `r`, and the schema and name of its table as `s` and `t`.
    std::string_view triggers_query = {}, delete_cascades_query = {};
    std::string_view late_keys_query = {};      // foreign keys under which a row can arrive before its parent
    std::string_view closed_tables_query = {};  // tables that the user may not change
    std::string_view rules_remedy = "; drop them";
};

// Changes when DDL replaces the table, or another server or file takes over.
struct table_generation {
    std::string table, server;
};

// What a column with one collation does to the strings of a source with another.
struct collation_loss {
    bool merges_case = false, lacks_characters = false;
};

enum class ddl_error_cause : std::uint8_t { definition, size, configuration };

// Each dialect has one immutable object. The defaults are standard SQL, or stand for a missing feature.
// Errors of the functions that take a connection: as for connection.
class dialect {
public:
    dialect(const dialect&) = delete;
    dialect& operator=(const dialect&) = delete;
    bool operator==(const dialect& other) const noexcept { return this == &other; }

    const dialect_traits& traits;
    const dialect_text& text;

    // Names and expressions

    std::string quote(std::string_view identifier) const { return delimited_name(identifier, traits.name_quote); }
    std::string quote_table(std::string_view name) const { return delimited_name(table_id::parse(name), traits.name_quote); }
    // "(NAME, …)"
    std::string name_list(std::span<const std::string> names) const;
    // Why the database would refuse or shorten the name of a table or column. Empty if it would not.
    std::string_view name_problem(std::string_view name) const;
    // `schema` is in lower case.
    virtual bool is_system_schema(std::string_view schema) const = 0;
    // The schema as a parameter, or the connection's default if it is empty.
    void append_schema(statement& query, std::string_view schema) const;
    virtual std::string time_from_now(std::int64_t seconds) const = 0;

    // Writing rows. Names are quoted.

    // The clause after VALUES that updates `others` in a row with the same `key`, for a table without other unique indexes.
    virtual std::string upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const;
    // The same for any table. Unless `version` is empty, a row with a higher value in that column stays unchanged.
    // The statement fails for a row that is not identical in `exact_key`, which is empty unless columns have collations.
    virtual std::string checked_upsert_clause(std::string_view table, std::span<const std::string> key,
                                              std::span<const std::string> exact_key, std::span<const std::string> others,
                                              std::string_view version) const = 0;
    // What stands in VALUES for a column that a row omits.
    virtual std::string_view missing_value(const column& /*target*/) const { return "DEFAULT"; }
    // The text before and after a parameter that must be identical to the column. Some types have no `=`, and a collation can take
    // different values for equal.
    virtual std::pair<std::string, std::string> exact_comparison(const column& target) const = 0;

    // Reading rows

    // What to select for the plain value of a described column, without the padding of ZEROFILL.
    virtual std::string value_expression(const column& source) const { return quote(source.name); }
    // What to select for a value that `COLUMN > ?` compares as ORDER BY does. MySQL sorts an ENUM by its number, for example.
    virtual std::string ordering_expression(const column& source) const { return quote(source.name); }
    // Appends a parameter that is compared exactly with the column.
    virtual void append_operand(statement& query, const column& /*target*/, value cell) const { query << cell; }
    // The value that the server compares with the column in the way that it sorts `cell`.
    virtual owned_value comparable(connection& /*database*/, const table_description& /*table*/, const column& /*source*/,
                                   const owned_value& cell) const {
        return cell;
    }
    // A hidden column that identifies the rows, or an empty text.
    virtual std::string_view hidden_row_key(connection& /*database*/, const table_description& /*table*/) const { return {}; }
    // A query for the name and process of each transaction that could add a row behind the cursor. The process of a prepared transaction
    // is empty. The result is empty if they cannot be listed. Adds to `risks` what makes waiting for them insufficient.
    virtual std::string writers_query(connection& /*database*/, const table_description& /*table*/, const column& /*cursor*/,
                                      std::vector<std::string>& /*risks*/) const {
        return {};
    }
    // Adds to `risks` if dialect_text::share_lock would not wait for the table's writers.
    virtual void check_share_locks(connection& /*database*/, const table_description& /*table*/,
                                   std::vector<std::string>& /*risks*/) const {}

    // Sessions

    // Payloads and message ids of table endpoints depend on the server's own text for intervals and CHAR values. Each of these restores
    // it, and returns whether it differs from the exact one that a connection starts with.
    virtual bool use_server_interval_style(connection& /*database*/) const { return false; }
    virtual bool use_server_char_padding(connection& /*database*/) const { return false; }
    // Lets a mirror store all that its source can hold.
    virtual void prepare_mirror_session(connection& /*database*/, bool /*creates_tables*/) const {}
    // Changes the settings that let a crash of the database lose commits, and returns a remedy for each that a session cannot change.
    // With `is_guarded`, it leaves to each guarded_transaction what that can set.
    virtual std::vector<std::string_view> request_durable_commits(connection& database, bool is_guarded) const = 0;
    virtual std::unique_ptr<guarded_transaction> guard_transactions(connection& database, const guard_settings& settings) const;

    // The catalog

    // One row for each column of each key, with the members of foreign_key in their order.
    virtual statement foreign_key_query(const table_description& table) const = 0;
    // It has rows if a foreign key refers to the table.
    virtual statement referrers_query(const table_description& table) const = 0;
    // A query for table_description::version.
    virtual std::string version_query(const table_description& table) const = 0;
    // The text of connection::version_check.
    virtual std::string version_assertion(const table_description& table) const { return version_query(table); }
    // `name` is the table as configured, and `sql_name` as described. Nothing: it does not exist.
    virtual std::optional<table_generation> generation_of(connection& database, const table_id& name, std::string_view sql_name) const = 0;
    // Whether other tables can inherit from it, and whether any does.
    virtual bool can_have_heirs(connection& /*database*/, const table_description& /*table*/) const { return false; }
    virtual bool has_heirs(connection& /*database*/, const table_description& /*table*/) const { return false; }
    // It has a row if the capture with this `cdc.source` is connected to the database or its server. Nothing: there are no captures.
    virtual std::optional<statement> capture_query(std::string_view /*source*/) const { return {}; }
    // The column in which the session takes 0 as a request for a number, or an empty text.
    virtual std::string column_that_replaces_zero(connection& /*database*/, const table_id& /*table*/) const { return {}; }

    // Changing tables

    // Throws bad_config if it can neither exist nor be created.
    virtual bool has_schema(connection& database, std::string_view name) const = 0;
    // The type of a new column. It may also prepare the session for the statement.
    virtual std::string column_type_sql(connection& /*database*/, const sql_type& wanted) const { return wanted.sql(); }
    // `source` is where the column's values come from. Throws rejected if the column cannot be altered.
    virtual std::string widening_ddl(connection& database, const table_description& table, const column& current, const sql_type& wider,
                                     const dialect& source) const = 0;
    // Adds the index that a foreign key needs in its parent.
    virtual std::string parent_index_ddl(const table_description& table, std::span<const std::string> names) const = 0;
    virtual void run_ddl(connection& database, const std::string& ddl) const;
    // Calls `check` first, under a lock that keeps other writers from altering the table in between.
    virtual void run_checked_ddl(connection& database, const table_description& table, const std::function<void()>& check,
                                 const std::string& ddl) const;
    // The statements of `work` do not check the existing rows against foreign keys, if a setting of the session can prevent that.
    virtual void without_foreign_key_checks(connection& /*database*/, const std::function<void()>& work) const { work(); }
    virtual ddl_error_cause cause_of_ddl_error(const sql_error& error) const = 0;
    // To append to the error of a CREATE TABLE IF NOT EXISTS.
    virtual std::string_view creation_advice(const sql_error& /*error*/) const { return {}; }

    // The bridge's own tables

    // Deletes the rows that `selection` finds. It begins with "FROM table" and ends with a LIMIT.
    virtual std::string limited_deletion(std::string_view table, std::string_view selection) const = 0;
    // Appends the condition that selects a limited number of expired entries of a store.
    virtual void append_expiry_condition(statement& removal, std::string_view table, value now) const;
    // Calls `run` with queries that together find all of the 16-byte `hashes`. `start` ends with the name of their column and a space.
    virtual void for_each_hash_query(const std::string& start, values hashes, const std::function<void(const statement&)>& run) const;

    // Choosing types

    virtual sql_type type_of(const column& described) const;
    // Whether another server of this dialect has the same type.
    virtual bool is_portable(const sql_type& own) const { return own.group != family::other; }
    // For the families that translated_type leaves to the dialect.
    virtual sql_type nearest_type(const sql_type& source) const = 0;
    // Text if the database has no such decimal. Neither number is negative.
    virtual sql_type decimal_of(std::int64_t digits, std::int64_t scale) const = 0;
    // For a JSON number that is not a 64-bit integer.
    virtual sql_type type_for_number(std::string_view number) const = 0;
    // The nearest type that can be part of an index of `key_size` columns, which is 0 outside an index.
    virtual sql_type indexable_type(sql_type wanted, std::size_t /*key_size*/) const { return wanted; }
    // As translated_type, but also with the server's own types and collations.
    virtual sql_type resolved_type(connection& database, const source_column& source) const;
    // Gives text a collation under which only identical strings are equal, unless it has one or needs none.
    virtual sql_type with_exact_collation(connection& /*database*/, sql_type wanted) const { return wanted; }
    // For two different collations of this dialect. Nothing: `current` holds and distinguishes all strings.
    virtual std::optional<collation_loss> compare_collations(std::string_view /*current*/, std::string_view /*source*/) const { return {}; }
    virtual bool is_known_to_jdbc(const sql_type& /*own*/) const { return true; }

    // What the database does with a value

    // Whether it converts text that looks like a number, whatever the declared type suggests.
    virtual bool has_numeric_affinity(const column& /*described*/) const { return false; }
    // Whether the text should be left to the database, although it is not true or false, or not a decimal number.
    virtual bool may_be_boolean(std::string_view /*lower_case_word*/) const { return true; }
    virtual bool may_be_number(std::string_view /*word*/) const { return false; }
    // The parameter for a number that the column holds exactly. It borrows from `given` or `scratch`.
    virtual value number_parameter(const sql_type& /*column_type*/, value given, std::string& /*scratch*/) const { return given; }
    // What kind of date it is, if no column can store it. Otherwise empty.
    virtual std::string_view unstorable_date(std::string_view /*date*/) const { return {}; }
    virtual bool holds_instant(const sql_type& /*column_type*/, std::int64_t /*epoch_seconds*/) const { return true; }
    // For a timestamp that is not ISO 8601, in a column without a time zone.
    virtual bool ignores_zone_name(std::string_view /*timestamp*/) const { return false; }
    // Whether it silently shortens the text of a value, or of an element in the literal of an array.
    virtual bool rounds_text(const sql_type& column_type, std::string_view given) const;
    virtual bool rounds_elements(const sql_type& /*array_type*/, std::string_view /*literal*/) const { return false; }
    // The first number in a document that the column would round.
    virtual std::optional<std::string_view> rounded_json_number(const sql_type& /*column_type*/, std::string_view /*json*/) const {
        return {};
    }

protected:
    constexpr dialect(const dialect_traits& own_traits, const dialect_text& own_text) noexcept : traits(own_traits), text(own_text) {}
    ~dialect() = default;

    // For a name that is not empty and has no control character.
    virtual std::string_view name_limit_problem(std::string_view name) const = 0;
    // `stored_version` refers to the column `version` of the existing row.
    static std::string on_conflict_clause(std::span<const std::string> key, std::span<const std::string> others, std::string_view version,
                                          std::string_view stored_version);
};

}  // namespace mqb::sqlx
