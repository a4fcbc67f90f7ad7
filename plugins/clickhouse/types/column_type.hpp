// A column's type, parsed from the name that the server prints.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mqb::clickhouse {

enum class type_kind {
    unchecked,
    boolean,
    integer,
    decimal,
    floating,
    string,
    enumeration,
    uuid,
    ipv4,
    ipv6,
    date,
    timestamp,
    array,
    map,
    tuple,
    json
};

// Nullable, LowCardinality and SimpleAggregateFunction are folded into the type that they wrap.
struct column_type {
    std::string name;                    // on one line, for messages
    std::string zone;                    // timestamp: for values without an offset
    std::string min_digits, max_digits;  // integer: the magnitudes of its limits
    std::vector<column_type> children;   // array: the element; map: key and value; tuple: the elements; json: the typed paths
    std::vector<std::string> labels;     // of the children, or of an enumeration's values
    std::vector<std::string> codes;      // of an enumeration's values
    type_kind kind = type_kind::unchecked;
    int size = 0;   // decimal: digits; string: bytes, or 0 for any; integer, floating, date, timestamp: bits
    int scale = 0;  // decimal, timestamp: digits after the point
    bool is_nullable = false;

    bool is_fully_checked() const;
    bool is_signed() const noexcept { return min_digits != "0"; }
    bool is_named_tuple() const noexcept { return kind == type_kind::tuple && !labels.empty() && !labels.front().empty(); }
    bool is_container() const noexcept {
        return kind == type_kind::array || kind == type_kind::map || kind == type_kind::tuple || kind == type_kind::json;
    }
};

// A name that is not understood gives an unchecked type. `server_zone` applies to timestamps that name none.
column_type parse_type(std::string_view name, std::string_view server_zone);

}  // namespace mqb::clickhouse
