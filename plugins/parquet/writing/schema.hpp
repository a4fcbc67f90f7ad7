// The columns of a table, and their notation in the option `schema` and in the saved state.
#pragma once

#include "types/notation.hpp"
#include "writing/numbers.hpp"

#include <mqb/sdk/json.hpp>

#include <atomic>
#include <memory>

namespace mqb::parquet_format {

using types::type_kind;
using types::value_type;

inline constexpr std::size_t max_fields = 4096;
inline constexpr int max_wide_precision = 76;

enum class type_origin : std::uint8_t {
    provisional,  // no file has it yet
    written,      // a file has it
    declared,
};

// A column of the type `null` has held only nulls. Its first value gives it a type, even if a file has it.
struct field {
    std::string name = {};
    value_type type = {type_kind::null};
    type_origin origin = type_origin::provisional;
    bool is_required = false;
    bool is_stated = false;            // the types of a message have described it
    bool was_written_as_null = false;  // of a provisional column
    number_range range = {};           // of a provisional number
    // An object's members, a list's element, or a map's key and value. Members are only appended, so an index stays valid.
    std::vector<field> children = {};
    // Of the root. It advances when a type changes in a way that collected values cannot follow.
    std::uint64_t generation = 0;
    // Whether it has stored an integer beyond a double, or a timestamp beyond nanoseconds. All versions of the column share it.
    std::shared_ptr<std::atomic<bool>> has_extreme_value = std::make_shared<std::atomic<bool>>(false);

    // Whether values may still widen its type.
    bool is_inferring() const noexcept { return origin == type_origin::provisional && !is_stated; }
};

// The nearest type of a column that loses nothing. Its only encoding is `utc`, for a time.
value_type storable_type(const types::field& described);
value_type storable_key_type(const types::field& key);
// Only a declaration keeps `not null`.
field column_of(const types::field& described, type_origin origin, int depth = 0);
// The first few, in quotes.
std::string column_list(const std::vector<std::string>& paths);
std::size_t count_fields(const field& parent);
// Whether a file that has one schema also has the other.
bool has_same_layout(const field& left, const field& right);

// Throws bad_config.
field parse_schema(const sdk::json_value& notation, type_origin origin);
// Leaves out provisional types, columns that no file has, and `not null`.
std::string schema_notation(const field& schema);

}  // namespace mqb::parquet_format
