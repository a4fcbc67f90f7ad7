// The columns of a table, and their notation in the option `schema` and in the saved state.
#pragma once

#include "writing/numbers.hpp"

#include <mqb/sdk/json.hpp>

#include <span>

namespace mqb::parquet_format {

inline constexpr std::size_t max_fields = 4096;
inline constexpr int max_field_depth = 24;

// `unknown` is a column that has held only nulls. Its first value gives it a type, even if a file has it.
enum class type_kind : std::uint8_t {
    unknown,
    boolean,
    signed_integer,
    unsigned_integer,
    float32,
    float64,
    decimal,
    string,
    json,
    binary,
    uuid,
    date,
    time,
    timestamp,
    local_timestamp,
    object,
    list,
    map
};

struct column_type {
    type_kind kind = type_kind::unknown;
    int width = 0;  // the bits of an integer, or the digits of a decimal
    int scale = 0;  // the decimal places of a decimal, or of a second

    bool is_repeated() const noexcept { return kind == type_kind::list || kind == type_kind::map; }
    std::string name() const;
    bool operator==(const column_type&) const = default;
};

struct named_type {
    std::string_view name;
    column_type type;
};

// All scalar types except decimals.
std::span<const named_type> named_types();

enum class type_origin : std::uint8_t {
    provisional,  // inferred, and may still widen
    written,      // a file has it
    declared,
};

struct field {
    std::string name = {};
    column_type type = {};
    type_origin origin = type_origin::provisional;
    bool is_required = false;
    bool was_written_as_null = false;  // of a provisional column
    number_range range = {};           // of a provisional number
    // An object's members, a list's element, or a map's key and value. Members are only appended, so an index stays valid.
    std::vector<field> children = {};
};

field list_of(field element);
field map_of(field value);
std::size_t count_fields(const field& parent);
// Whether a file that has one schema also has the other.
bool has_same_layout(const field& left, const field& right);

// Throws bad_config.
field parse_schema(const sdk::json_value& notation, type_origin origin);
// Leaves out provisional types, columns that no file has, and `not null`.
std::string schema_notation(const field& schema);

}  // namespace mqb::parquet_format
