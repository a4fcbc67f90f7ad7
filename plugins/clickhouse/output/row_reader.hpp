// Reads a message as a row: its fields in their plain forms, with their types.
#pragma once

#include "json/tree.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/message.hpp>

namespace mqb::clickhouse {

struct typed_row {
    const sdk::json_value& fields;  // an object
    const types::field* type;       // null if the message has no types
};

// Threads: one.
class row_reader {
public:
    // The result is valid until the next call. Throws rejected.
    typed_row read(sdk::message_view message);

private:
    const sdk::json_value& read_object(std::string_view payload);

    json::tree_reader reader_;
    types::schema_cache<types::schema> schemas_;
    std::string plain_;
    types::field marked_;  // the type of the last row with JSON nulls
};

}  // namespace mqb::clickhouse
