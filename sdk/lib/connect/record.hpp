// A Kafka Connect record. Its values are held as JsonConverter writes them, so bytes are base64 and dates are numbers.
#pragma once

#include "types/connect_schema.hpp"

#include <mqb/sdk/status.hpp>

#include <memory>

namespace mqb::connect {

using sdk::json_kind;
using sdk::json_value;

inline constexpr std::string_view decimal_name = types::connect_decimal;
inline constexpr std::string_view date_name = types::connect_date;
inline constexpr std::string_view time_name = types::connect_time;
inline constexpr std::string_view timestamp_name = types::connect_timestamp;
inline constexpr std::int64_t day_ms = 86'400'000;

using data_schema = types::connect_schema;
using schema_ptr = types::connect_schema_ptr;
using schema_field = types::connect_field;

// Invariant: the value of a struct is null, or has exactly the schema's fields in their order.
struct datum {
    schema_ptr schema;  // null for a schemaless value
    json_value value;

    bool is_null() const noexcept { return value.is(json_kind::null); }
    bool has_type(std::string_view type) const noexcept { return schema && schema->type == type; }
    bool has_name(std::string_view name) const noexcept { return schema && schema->name == name; }
};

struct header {
    std::string name;
    std::optional<std::string> value;
    std::optional<std::size_t> origin = {};  // the metadata entry of a header that arrived with the message
};

struct record {
    std::string topic;
    std::optional<std::int64_t> partition, offset, timestamp;
    datum key, value;
    std::vector<header> headers;
    std::vector<std::string_view> warnings;  // string literals
};

json_value json_of(json_kind kind, std::string text = {});
json_value json_integer(std::int64_t number);
json_value json_boolean(bool flag);
std::shared_ptr<data_schema> make_schema(std::string_view type, bool is_optional, std::string_view name = {});
datum optional_string(std::string text);
// Throws rejected.
std::int64_t integer_of(const json_value& value);
std::string decoded_bytes(const json_value& value);
// Milliseconds since 1970, for Connect's Date, Time and Timestamp.
std::optional<std::int64_t> instant_of(const datum& data);
void fill_default(datum& data);
// Gives an object exactly the fields of a struct, in their order.
void arrange_members(json_value& value, const data_schema& schema);

// A struct or a schemaless object, taken apart so that its fields can be edited. Its functions throw rejected.
class structure {
public:
    struct field {
        std::string name;
        datum data;
    };

    // A null struct has null fields.
    structure(datum whole, bool fills_defaults);
    static structure without_fields(bool has_schema);

    bool has_schema() const noexcept { return schema_ != nullptr; }
    datum* find(std::string_view name);
    // A missing field is an error in a struct, and null in an object.
    datum get(std::string_view name);
    // A repeated name is an error in a struct, and replaces the value in an object.
    void add(std::string name, datum data) { fields.push_back({std::move(name), std::move(data)}); }
    // Most of Connect's transforms make the struct required.
    datum finish(bool keeps_optional = false);

    std::vector<field> fields;

private:
    schema_ptr schema_;
};

}  // namespace mqb::connect
