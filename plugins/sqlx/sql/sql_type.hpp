// A column type, parsed from the text that a catalog or a message gives.
#pragma once

#include "value.hpp"

#include <optional>

namespace mqb::sqlx {

class dialect;

// `choice` is MySQL's ENUM or SET.
enum class family : std::uint8_t { other, boolean, integer, decimal, real, text, choice, binary, bits, json, uuid, date, time, timestamp };

inline constexpr std::int64_t unlimited = INT32_MAX;

struct known_type {
    std::string_view name;
    family group;
    std::int64_t size = unlimited;
};

// Unless its family is `other`, the name is one of a fixed list. Any other name must not be used in SQL.
struct sql_type {
    std::string name;
    std::vector<std::int64_t> modifiers = {};
    std::vector<std::string> labels = {};
    std::string collation = {};
    std::string last_interval_field = {};  // `minute` in INTERVAL DAY TO MINUTE
    // The bits of an integer or a floating-point number, the digits of a decimal, or the length of a string.
    std::int64_t size = unlimited;
    std::int64_t scale = unlimited;  // digits after the point, also of seconds
    const dialect* language;
    family group = family::other;
    bool is_unsigned = false, has_zero_fill = false, is_array = false;

    bool is_exact_number() const noexcept { return group == family::integer || group == family::decimal; }
    bool is_number() const noexcept { return is_exact_number() || group == family::real; }
    // Of an exact number.
    std::int64_t whole_digits() const noexcept;
    std::string sql() const;
    bool operator==(const sql_type&) const = default;
};

// A column as a message declares it.
struct source_column {
    sql_type declared;
    sql_type base;               // what a domain stands for; otherwise the same
    std::string collation = {};  // not validated
    bool has_default = false;    // only in a Connect schema
    bool is_logical = false;     // from the message's types, and already in the target's dialect
};

// Nothing: the text does not have the form of a type.
std::optional<sql_type> parse_type(const dialect& language, std::string_view text);
// For a name that the program or the server supplies.
sql_type make_type(const dialect& language, std::string_view name, std::vector<std::int64_t> modifiers = {});
sql_type type_of_column(const dialect& language, const column& described);

}  // namespace mqb::sqlx
