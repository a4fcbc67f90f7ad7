// The logical type of a JSON value, to and from which every system maps its own types.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::types {

// The metadata entry, of type text, that holds the notation of a payload's type.
inline constexpr std::string_view metadata_key = "mqb.types";

// Each comment gives the plain form of a value in JSON. A number may also be a string of the same characters.
enum class type_kind : std::uint8_t {
    unknown,  // any value; the output infers its type
    null,
    boolean,
    signed_integer,
    unsigned_integer,
    floating,         // a number, "NaN", "Infinity" or "-Infinity"
    decimal,          // a number
    string,           // UTF-8
    json,             // the value itself
    binary,           // base64
    uuid,             // with hyphens
    date,             // "2026-01-31"
    time,             // "10:00:00.5"
    timestamp,        // ISO 8601 with `T` or a space, and with `Z` or an offset
    local_timestamp,  // the same without an offset
    interval,         // {"months":14,"days":2,"milliseconds":3000}
    object,
    list,
    map
};

// How a value departs from its plain form.
enum class encoding : std::uint8_t {
    plain,
    hex,       // binary: hexadecimal digits, possibly after `\x` or `0x`
    latin1,    // binary: one character for each byte
    unscaled,  // decimal: base64 of the unscaled big-endian two's complement, or {"scale":2,"value":BASE64}
    text,      // json: a string that holds the JSON
    number,    // boolean: 0 or 1
    utc,       // a time or a timestamp, with or without `Z`
    days,      // date: since 1970
    seconds,   // this and the following: a time since midnight, or a timestamp since 1970
    milliseconds,
    microseconds,
    nanoseconds,
    mixed  // unknown: some values are encoded and others are not, so none can be decoded
};

struct value_type {
    type_kind kind = type_kind::unknown;
    // The bits of an integer or a floating-point number, the digits of a decimal, or the fixed size of binary data.
    // 0 in a decimal means any digits at any scale.
    int width = 0;
    int scale = 0;  // the decimal places of a decimal; of a second, 3, 6 or 9
    encoding form = encoding::plain;

    bool is_integer() const noexcept { return kind == type_kind::signed_integer || kind == type_kind::unsigned_integer; }
    bool is_repeated() const noexcept { return kind == type_kind::list || kind == type_kind::map; }
    bool is_nested() const noexcept { return kind == type_kind::object || is_repeated(); }
    // As in the notation, without the encoding. A nested type is `struct`, `list` or `map`.
    std::string name() const;
    bool operator==(const value_type&) const = default;
};

// The type of a payload is a field without a name. A payload may have members that its type lacks.
struct field {
    std::string name = {};
    value_type type = {};
    bool is_required = false;          // the notation keeps this only for scalars
    std::vector<field> children = {};  // an object's members, a list's element, or a map's key and value

    // Null unless this is an object with that member.
    const field* find(std::string_view member) const noexcept;
    bool operator==(const field&) const = default;
};

field object_of(std::vector<field> members);
field list_of(field element);
// In JSON, a key that is not a string is written as its JSON text.
field map_of(field value, value_type key = {type_kind::string});

}  // namespace mqb::types
