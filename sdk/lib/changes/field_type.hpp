// How a field of a Debezium event is encoded, and how that follows from a column's type if the event has no schema.
#pragma once

#include "change.hpp"

#include <optional>
#include <vector>

namespace mqb::changes {

enum class encoding : std::uint8_t {
    plain,
    bytes,
    decimal,
    unsigned_long,
    date,
    time,
    timestamp,
    json,
    bits,
    geometry,
    array,
    map,
    structure
};

struct field_type {
    std::string name;
    std::vector<field_type> children;  // a structure's fields, or the one type of an array's or a map's values
    std::optional<int> scale;          // a decimal's scale, the digits of a second in a time, or the fixed number of bits
    encoding kind = encoding::plain;
    bool is_assumed = false;  // it comes from a column's type and not from a Connect schema
};

// A type as a server prints it: `timestamp(3) with time zone[]` is an array with the name `timestamp` and the precision 3.
struct sql_type {
    explicit sql_type(std::string_view declared = {});

    std::string name;  // the first word, in lower case and without a schema
    std::optional<int> precision, scale;
    bool is_array = false, is_unsigned = false, is_varying = false;
};

// Debezium reads the 11 bits of PostgreSQL's scale without their sign, so that -2 becomes 2046.
inline constexpr int negative_scale_offset = 2048;

// What Debezium's default settings make of a column of this type.
field_type assumed_type(const sql_type& type, origin source_server, origin target_server);

}  // namespace mqb::changes
