// The schemas of Kafka Connect, and their form in its JSON converter.
#pragma once

#include <mqb/sdk/json.hpp>

#include <functional>
#include <memory>

namespace mqb::types {

inline constexpr std::string_view connect_decimal = "org.apache.kafka.connect.data.Decimal";
inline constexpr std::string_view connect_date = "org.apache.kafka.connect.data.Date";
inline constexpr std::string_view connect_time = "org.apache.kafka.connect.data.Time";
inline constexpr std::string_view connect_timestamp = "org.apache.kafka.connect.data.Timestamp";
inline constexpr std::string_view connect_precision = "connect.decimal.precision";

struct connect_schema;
using connect_schema_ptr = std::shared_ptr<const connect_schema>;

struct connect_field {
    std::string name;
    connect_schema_ptr schema;
};

enum class presence : std::uint8_t { required, optional };

struct connect_schema {
    connect_schema() = default;
    // The version 0 is none.
    explicit connect_schema(std::string_view type_name, presence use = presence::required, std::string_view logical_name = {},
                            int version_number = 0);

    // These three add a field.
    connect_schema& add(std::string_view field_name, connect_schema schema);
    connect_schema& required(std::string_view field_name, std::string_view type_name);
    connect_schema& optional(std::string_view field_name, std::string_view type_name);
    void add_parameter(std::string_view key, std::string_view text);

    // Null if there is no such field.
    const connect_schema* find(std::string_view field_name) const noexcept;
    // Both are empty for a missing parameter.
    std::string_view parameter(std::string_view key) const noexcept;
    std::optional<int> integer_parameter(std::string_view key) const noexcept;
    bool has_default() const noexcept { return !default_value.is(sdk::json_kind::null); }

    std::string type;  // as the converter names it
    bool is_optional = false;
    std::string name;
    sdk::json_value version, doc, parameters, default_value;  // null if absent
    std::vector<connect_field> fields;
    connect_schema_ptr keys;   // of a map
    connect_schema_ptr items;  // of an array or a map
};

connect_schema connect_array(connect_schema items, presence use = presence::required);
connect_schema connect_map(connect_schema keys, connect_schema values, presence use = presence::required);
sdk::json_value string_value(std::string_view text);

struct connect_reading {
    // Accepts unknown types and missing parts, which the converter refuses. A missing schema has an empty type.
    bool is_lenient = false;
    // May check and rewrite each default, the innermost first.
    std::function<void(connect_schema&)> on_default = {};
};

// Throws sdk::rejected.
connect_schema read_connect_schema(const sdk::json_value& json, const connect_reading& rules = {});

// Kafka partitions and compacts by the bytes of a key, which include its schema. So the properties have the converter's order, and a
// component never changes its way of escaping strings.
using string_writer = void (*)(std::string& to, std::string_view text);
void append_connect_schema(std::string& to, const connect_schema& schema, string_writer append_string = sdk::append_json_text);
void append_connect_value(std::string& to, const sdk::json_value& value, string_writer append_string = sdk::append_json_text);
// `{"schema":…,"payload":`
std::string connect_record_prefix(const connect_schema& schema, string_writer append_string = sdk::append_json_text);

}  // namespace mqb::types
