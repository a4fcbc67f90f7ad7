// Maps between Avro schemas and those of Kafka Connect's JSON converter, as Confluent's AvroConverter does with its defaults.
#pragma once

#include "schema.hpp"
#include "types/connect_schema.hpp"

namespace mqb::schema_registry::avro {

using types::connect_decimal;
using types::connect_schema;

inline constexpr std::string_view connect_union = "io.confluent.connect.avro.Union";
inline constexpr std::string_view unnamed_struct = "io.confluent.connect.avro.ConnectDefault";
inline constexpr int default_precision = 64;

struct connect_type {
    std::string_view connect, avro;
};
// The first match applies.
inline constexpr connect_type connect_primitives[] = {{"int32", "int"},       {"int16", "int"},     {"int8", "int"},
                                                      {"int64", "long"},      {"float", "float"},   {"double", "double"},
                                                      {"boolean", "boolean"}, {"string", "string"}, {"bytes", "bytes"}};
inline constexpr connect_type connect_logical_types[] = {{connect_decimal, "decimal"},
                                                         {types::connect_date, "date"},
                                                         {types::connect_time, "time-millis"},
                                                         {types::connect_timestamp, "timestamp-millis"}};

struct derived_schema {
    std::string text;
    std::string record_name;  // empty unless it is a record
};

// Both throw invalid.
derived_schema from_connect_schema(std::string_view json);
// `root` is in json_style::connect.
std::string to_connect_schema(const type& root);

}  // namespace mqb::schema_registry::avro
