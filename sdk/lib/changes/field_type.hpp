// How a field of a Debezium event is encoded, and how that follows from a logical type, a capture's metadata or a column's type.
#pragma once

#include "change.hpp"

#include <optional>
#include <vector>

namespace mqb::changes {

enum class encoding : std::uint8_t {
    plain,
    bytes,
    hex,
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
    structure,
    declared  // an encoding that Debezium does not use
};

struct field_type {
    std::string name;
    std::vector<field_type> children;  // a structure's fields, or the one type of an array's or a map's values
    std::optional<int> scale;          // a decimal's scale, the digits of a second in a time, or the fixed number of bits
    encoding kind = encoding::plain;
    bool is_assumed = false;  // it does not come from a Connect schema, so a value may have another form
    const types::field* declaration = nullptr;

    // Null if there is none. `position` is where it is expected.
    const field_type* find(std::string_view child, std::size_t position = 0) const noexcept;
    encoding element_kind() const noexcept { return kind == encoding::array ? children.front().kind : kind; }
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

encoding encoding_of(types::type_kind kind) noexcept;
// The result refers to `declaration`.
field_type declared_type(const types::field& declaration);
// For an entry of cdc.encodings, such as `decimal(2)[]`. Empty for an unknown name.
std::optional<field_type> captured_type(std::string_view text);
// What Debezium's default settings make of a column of this type.
field_type assumed_type(const sql_type& type, origin source_server, origin target_server);

}  // namespace mqb::changes
