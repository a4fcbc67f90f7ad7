// What a message asks of a table, whichever capture or format it came from.
#pragma once

#include "types/type.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

namespace mqb::changes {

// row: the payload is the row, and a capture's metadata names the operation.
// debezium: the payload is a Debezium event, with or without a Connect schema, or any other Connect record with its schema.
enum class format : std::uint8_t { row, debezium };

enum class operation : std::uint8_t {
    record,  // a row without an operation
    insert,
    update,
    remove,
    truncate,
    tombstone,  // only a key
    none,       // a heartbeat, a transaction marker, a logical message or a DDL statement
};

enum class origin : std::uint8_t { unknown, postgres, mysql, mongodb };

// What happens to a value whose unit or scale only the target's column suggests.
enum class guess_policy : std::uint8_t { warn, reject_suspects, reject };

// Which of the encodings that a capture names in cdc.encodings are undone, if the event has no other types.
enum class decoding : std::uint8_t {
    none,
    for_columns,  // but JSON stays a string unless its column is JSON, and a time stays a number if its column is a number
    all
};

struct event_settings {
    bool accepts_flattened = false;  // a row with neither an envelope nor a schema
    decoding captured_values = decoding::for_columns;
    guess_policy guesses = guess_policy::warn;

    static event_settings for_documents(bool flattened, bool decode_values) noexcept {
        return {flattened, decode_values ? decoding::all : decoding::none};
    }
};

// A field of a Connect schema.
struct column {
    std::string name;
    std::string type;          // the PostgreSQL type that holds its decoded values, such as `numeric(10,2)` or `integer[]`
    std::string default_json;  // decoded; empty if it has none
    bool is_nullable = true;
    bool operator==(const column&) const = default;
};

// A text that the message does not supply is empty.
struct change {
    std::string_view schema, table;            // in MySQL and MongoDB, the schema is the database
    std::string_view root_schema, root_table;  // the partitioned table, if `table` is a partition
    std::string_view source, position;         // the metadata cdc.source and cdc.position
    std::string_view ddl;                      // the statement of a schema change event
    std::string_view definition;               // the text of the Connect schema; equal texts have equal columns
    std::span<const column> columns;           // only with a Connect schema
    const types::field* row_types = nullptr;   // in Debezium's format, the part of mqb.types that describes the row
    operation action = operation::record;
    origin server = origin::unknown;
    bool is_snapshot = false;
    bool is_partition_truncate = false;
    // A key change can arrive in parts: a delete, perhaps a tombstone, and then the row under its new key.
    bool is_key_change_delete = false;  // this is that delete or tombstone
    bool is_old_key_deleted = false;    // this is that row
};

// JSON objects with values as in the row format of the captures. A text that the message does not supply is empty.
struct row_values {
    std::string_view row;                              // for a delete or a tombstone, at least the key
    std::string_view before;                           // the old row; PostgreSQL needs REPLICA IDENTITY FULL for more than the key
    std::string_view key;                              // empty also if the message's key is not a JSON object
    std::string_view old_key;                          // if an update changed the key
    std::string_view new_key;                          // with is_key_change_delete
    std::span<const std::string> unchanged;            // columns that `row` lacks and that keep their values
    std::span<const std::string> json_nulls;           // columns whose `null` in `row` is the JSON value, not NULL
    std::span<const std::string> old_json_nulls = {};  // likewise for `before`
};

// The table that a change is applied to.
struct target {
    // A column's type as the server prints it, with modifiers and with domains resolved: `numeric(10,2)`, `datetime(3)`, `integer[]`.
    // Empty for a column that the table lacks. It decides how the values of a Debezium event are decoded if nothing else does.
    std::function<std::string_view(std::string_view column)> type_of = {};
    // The only column of the key. It receives the key of a tombstone that is a single value instead of an object.
    std::string_view key_column = {};
    origin server = origin::unknown;
    std::function<bool(std::string_view column)> is_in_key = {};
};

}  // namespace mqb::changes
