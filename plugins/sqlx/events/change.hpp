// A captured change, independent of the server that logged it and of the format that delivers it.
#pragma once

#include "sql/mirror_direction.hpp"

#include <mqb/sdk/metadata.hpp>

namespace mqb::sqlx::events {

// The metadata that all captures add. The values are text, so that they survive any broker.
namespace keys {
inline constexpr std::string_view schema = "cdc.schema";      // on MySQL, the database
inline constexpr std::string_view table = "cdc.table";        // for a partition, the partitioned table
inline constexpr std::string_view topic = "cdc.topic";        // PREFIX.SCHEMA.TABLE, as Debezium names it
inline constexpr std::string_view source = "cdc.source";      // identifies the stream
inline constexpr std::string_view position = "cdc.position";  // increases bytewise with each message of a source
inline constexpr std::string_view snapshot = "cdc.snapshot";  // "true" for a row of a snapshot
// With `column_types`: {"dialect":"postgres"|"mysql"|"mariadb","key":[NAME…],"columns":[COLUMN…]}. A column has `name`, `type` and
// `nullable`, and where they apply `base_type`, `labels`, `default`, `collation` and `generated`.
// `foreign_keys`, if there are any, has objects with the members of cascading_key.
inline constexpr std::string_view columns = "cdc.columns";
// MySQL: a JSON array with [SCHEMA, TABLE] for each table whose changes cascade to this one, if there are any.
inline constexpr std::string_view parents = "cdc.parents";
// Row format: a JSON array of the columns that hold JSON's null rather than NULL.
inline constexpr std::string_view json_nulls = "cdc.json_nulls";
inline constexpr std::string_view old_json_nulls = "cdc.old_json_nulls";  // likewise for the old row in the metadata
// Debezium format: a JSON object with the encoding of each column, such as {"id":"plain","at":"timestamp(3)","prices":"decimal(2)[]"}.
inline constexpr std::string_view encodings = "cdc.encodings";
// Debezium format: a JSON object with the text of each value of `after` that its encoding cannot hold.
inline constexpr std::string_view exact = "cdc.exact";
inline constexpr std::string_view exact_before = "cdc.exact_before";  // likewise for `before`
// Debezium format: a JSON array of the columns whose value the server did not send.
inline constexpr std::string_view unchanged = "cdc.unchanged";
// "true" beside `cdc.position` until the message passes a broker, which may reorder it.
inline constexpr std::string_view direct = "mqb.src.cdc";
}  // namespace keys

enum class server_kind : std::uint8_t { postgres, mysql, mariadb };

struct column_definition {
    std::string name;
    // PostgreSQL's format_type() or MySQL's COLUMN_TYPE: `numeric(10,2)[]`, `int unsigned`, `enum('a','b')`.
    std::string declared_type = {};
    // In the same notation, if a user defined the type: what a domain stands for, or `enum` or `enum[]`.
    std::string base_type = {};
    std::vector<std::string> labels = {};           // of an enum or a set
    std::string default_expression = {};            // SQL; empty if there is none
    std::optional<std::string> default_value = {};  // a constant default, in the form of a cell
    std::string collation = {};
    bool is_nullable = true;
    bool is_generated = false;
    std::string facts = {};  // further members of its JSON object, each after a comma

    const std::string& resolved_type() const noexcept { return base_type.empty() ? declared_type : base_type; }
    bool operator==(const column_definition&) const = default;
};

// A foreign key whose actions the server does not log.
struct cascading_key {
    std::vector<std::string> columns = {};
    std::string schema = {}, table = {};
    std::vector<std::string> referenced = {};
    std::string on_update = {}, on_delete = {};  // SQL, such as SET NULL
    bool operator==(const cascading_key&) const = default;
};

struct table_definition {
    std::string schema, name;
    std::vector<column_definition> columns = {};
    std::vector<std::size_t> key = {};             // indexes of the columns that identify a row, in the order of their index
    std::string root_schema = {}, root_name = {};  // empty unless it is a partition
    bool has_full_old_rows = false;                // otherwise only the key columns of an old row are known
    std::vector<cascading_key> foreign_keys = {};
    std::string facts = {};  // as for a column
    bool operator==(const table_definition&) const = default;
};

// `read` is a row of a snapshot. `alter` only carries the definition of a table, and only the row format has it.
enum class operation : std::uint8_t { read, insert, update, remove, truncate, alter };

// The place of a row in its snapshot. If several apply, the last of this list counts.
enum class snapshot_place : std::uint8_t { inside, first_in_table, first, last_in_table, last };

// Where the server logged a change, or where a snapshot row enters the stream.
struct log_position {
    std::string_view text = {};  // the LSN as PostgreSQL prints it, or the GTID; a part of the message id
    // Increases bytewise with each change, and is the same on redelivery. `cdc.position` is this and one digit, or absent if this is empty.
    std::string_view order = {};
    std::int64_t time_us = 0;           // of the commit, since 1970; 0 for a snapshot row
    std::uint64_t offset = 0;           // the LSN, or the event's offset in `file`
    std::uint64_t row = 0;              // counts the rows of a binlog event, or the snapshot rows of a table
    std::uint64_t transaction = 0;      // PostgreSQL
    std::uint64_t previous_commit = 0;  // PostgreSQL: the end of the transaction before this one, or 0
    std::string_view file = {};         // MySQL
    std::uint64_t server_id = 0;        // MySQL
    std::string_view snapshot_id = {};  // replaces `text` in the id of a snapshot row, which may be read again elsewhere
    std::string_view gtid_place = {};   // MySQL: the value of binlog_change_key, up to its last field
};

// A row is empty or has a cell for each column, in the text form that a query returns in UTC. MySQL's BIT and geometry cells are binary.
struct change {
    operation what = operation::insert;
    snapshot_place place = snapshot_place::inside;
    values before = {}, after = {};
    std::span<const std::size_t> unchanged = {};  // indexes of the columns whose cell in `after` is not known
    log_position position = {};
    sdk::metadata_view metadata = {};  // added to each message of the change
};

struct stream_identity {
    server_kind server = server_kind::postgres;
    std::string database = {};
    std::string source = {};  // `cdc.source`
    std::string slot = {};    // PostgreSQL
    bool has_source_metadata = false;
    mirrored_copies copies = {};
};

bool changes_key(const table_definition& table, const change& update) noexcept;

}  // namespace mqb::sqlx::events
