// How Debezium represents the type of a column: its encoding and its Kafka Connect schema.
#pragma once

#include "events/change.hpp"
#include "events/options.hpp"

namespace mqb::sqlx::events::debezium {

enum class encoding : std::uint8_t {
    string,
    boolean,
    integer,
    real,
    decimal,           // base64 of the unscaled number
    variable_decimal,  // {scale, value}
    decimal_string,
    base64,
    hex,
    postgres_bits,
    mysql_bits,
    date,
    time,
    timestamp,
    zoned_time,
    zoned_timestamp,
    duration,
    interval,
    hstore,
    vector,
    postgres_point,
    postgis_geometry,
    mysql_point,
    mysql_geometry,
};

// How much of a value its encoding has kept, from best to worst.
enum class fidelity : std::uint8_t {
    exact,
    equivalent,  // such as 1.5 for 1.50
    approximate,
    impossible,  // what was appended must be discarded
};

// For an array, all members but `is_array` describe its elements.
struct field_type {
    encoding kind = encoding::string;
    std::string_view connect_type = "string";
    std::string_view logical_name = {};
    int scale = 0;  // the digits after the point of a decimal or of seconds; the fixed length of a bit string
    std::vector<std::pair<std::string_view, std::string>> parameters = {};
    bool is_array = false;
    bool is_money = false;
};

field_type precise_decimal(std::optional<int> precision, int scale);
field_type field_type_of(const column_definition& column, server_kind server, const format_settings& settings);

}  // namespace mqb::sqlx::events::debezium
