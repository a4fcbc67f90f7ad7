// The definition of a table as it was when its rows were logged. Errors: unreadable.
#pragma once

#include "bytes.hpp"

#include <compare>
#include <vector>

namespace mqb::sqlx::binlog {

enum class column_type : std::uint8_t {
    tinyint = 1,
    smallint = 2,
    integer = 3,
    float32 = 4,
    float64 = 5,
    old_timestamp = 7,
    bigint = 8,
    mediumint = 9,
    date = 10,
    old_time = 11,
    old_datetime = 12,
    year = 13,
    varchar = 15,
    bit = 16,
    timestamp = 17,
    datetime = 18,
    time = 19,
    compressed_blob = 140,
    compressed_varchar = 141,
    vector = 242,
    json = 245,
    decimal = 246,
    enumeration = 247,
    set = 248,
    blob = 252,
    fixed_string = 254,
    geometry = 255
};

inline constexpr std::uint64_t binary_collation = 63;

struct logged_column {
    std::string name;
    std::vector<std::string> labels;  // of an ENUM or SET, in its character set
    std::size_t length = 0;           // bytes of a string, bits of a BIT, or digits of a DECIMAL
    std::size_t scale = 0;            // digits after the point
    std::size_t width = 0;            // bytes of an integer, ENUM or SET, or of the length in front of a string
    std::uint64_t collation = binary_collation;
    column_type type = column_type::integer;  // never one of the old or compressed types
    bool is_unsigned = false, is_nullable = false, is_compressed = false;
};

struct table_name {
    std::string database, table;

    std::string text() const { return database + '.' + table; }
    auto operator<=>(const table_name&) const = default;
};

// A table map and its row events begin with the same number.
inline std::uint64_t table_id(std::string_view body) { return byte_reader(body).little(6); }

struct table_map {
    static table_name parse_name(std::string_view body);
    static table_map parse(std::string_view body, bool is_mariadb);

    table_name name;
    std::vector<logged_column> columns;  // at least one
    std::vector<std::size_t> key;        // indices of columns
};

}  // namespace mqb::sqlx::binlog
