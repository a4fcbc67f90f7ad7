// A parsed Avro schema.
#pragma once

#include "codec.hpp"

#include "json/tree.hpp"

#include <mqb/sdk/json.hpp>

#include <deque>
#include <map>

namespace mqb::schema_registry::avro {

enum class kind { null, boolean, int32, int64, float32, float64, bytes, string, record, enumeration, array, map, choice, fixed };
enum class meaning { none, decimal, uuid, json, date, time, timestamp, local_timestamp };

// `any_year`: like `plain`, but dates and timestamps are text also outside the years 1 to 9999.
// `connect`: as Kafka Connect's JSON converter writes values: logical types keep their underlying form, and see `is_pair` and `is_struct`.
enum class json_style { plain, any_year, connect };

namespace json_forms {
inline constexpr unsigned number = 1, string = 2, object = 4;
}

inline constexpr int max_depth = 100;

struct type;

struct field {
    std::string name;
    const type* what = nullptr;
    std::optional<sdk::json_value> fallback;  // `default`
    std::string json_prefix = {};             // the key and its colon, after a comma unless it is the first
};

struct type {
    avro::kind kind = kind::null;
    std::string name;           // for messages
    std::string declared_name;  // of a record, an enum or a fixed
    std::string connect_name;   // with which Debezium marks its own logical types
    meaning logical = meaning::none;
    int precision = 0;           // of a decimal
    int scale = 0;               // digits after the point, of a decimal or of seconds
    std::int64_t size = 0;       // of a fixed
    bool has_any_year = false;   // see json_style
    bool is_json_value = false;  // a string that a derived schema has for the type `json`; a payload has the value instead of its text
    bool is_mixed = false;       // a union of several types besides null
    std::vector<field> fields;
    std::vector<std::string> symbols;
    std::vector<const type*> inner;       // the items, the values or the branches
    std::vector<std::size_t> preference;  // the branches in the order in which they are tried: those that may round come last
    std::vector<unsigned> contested;      // of each branch: the json_forms in which a value of it could be taken for another branch

    // Only in json_style::connect:
    sdk::json_value properties;  // `connect.*` and `logicalType`
    bool is_pair = false;        // an entry of a map whose keys are not strings, written as [key, value]
    bool is_struct = false;      // a union, written as an object with a member for each branch

    [[nodiscard]] std::string_view short_name() const noexcept {
        return std::string_view(branch_name()).substr(branch_name().rfind('.') + 1);
    }
    [[nodiscard]] const std::string& branch_name() const noexcept { return declared_name.empty() ? name : declared_name; }
};

class schema {
public:
    // Throws invalid.
    explicit schema(const schema_set& texts, json_style style = json_style::plain);
    schema(const schema&) = delete;
    schema& operator=(const schema&) = delete;

    [[nodiscard]] const type& root() const noexcept { return *root_; }

private:
    const type* read(const sdk::json_value& from, const std::string& space);
    const type* read_named(const sdk::json_value& from, avro::kind what, std::string space);
    const type* resolve(const std::string& name, const std::string& space);

    json_style style_;
    std::deque<type> types_;
    std::map<std::string, const type*> named_;
    const type* root_ = nullptr;
};

// Empty for a kind that is not primitive.
std::string_view primitive_name(kind primitive) noexcept;

struct leading_record {
    record_details details;
    std::size_t size = 0;
    bool is_utf8 = true;  // otherwise its JSON has the invalid bytes
};

// These append to `to`, and throw invalid.
record_details decode(const type& root, std::string_view body, std::string& to);
leading_record decode_first(const type& root, std::string_view records, std::string& to);
void encode(const type& root, std::string_view json, std::string& to, const encoding_hints& hints = {});
void encode(const type& root, std::string_view json, std::string& to, const encoding_hints& hints, json::tree_reader& reader);
void encode_default(const type& root, const sdk::json_value& value, std::string& to);

}  // namespace mqb::schema_registry::avro
