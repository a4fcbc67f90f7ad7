// The model of an Avro schema that is derived from the types of messages, and inferred where they have none.
#pragma once

#include "codec.hpp"

#include "json/document.hpp"
#include "types/type.hpp"

namespace mqb::schema_registry::avro {

// What a type of each family needs to hold a set of numbers.
struct number_range {
    static constexpr int unbounded = 1 << 20;  // no type of that family holds them

    int integer_bits = 0;
    int float_bits = 0;
    int whole_digits = 0;
    int scale = 0;

    // Nothing unless the value is a number, NaN or an infinity.
    static std::optional<number_range> of(const json::node& value);
    number_range joined(const number_range& other) const noexcept;
    bool operator==(const number_range&) const = default;
};

// A column only widens: it takes every value that it took before.
struct column {
    std::string name = {};
    types::value_type type = {};  // one that Avro has, or json; unknown while every value was null
    bool is_required = false;
    bool is_inferred = false;
    number_range range = {};            // of the values so far, if they are numbers and the type is inferred
    std::vector<column> children = {};  // an object's members, a list's element or a map's value

    bool is_numeric() const noexcept;
    // Null, or an empty string for a stated type that has no such value.
    bool takes_as_null(const json::node& value) const noexcept;
    // The number of children if there is no such member. The search begins at `expected`.
    std::size_t index_of(std::string_view member, std::size_t expected = 0) const noexcept;
    bool operator==(const column&) const = default;
};

// `described` has no encodings. A root without a type is an object.
column root_column(const types::field& described, bool keeps_required);
// Widens `target` for the values of `other`. Returns the name of a column whose two types have only text in common, if there is one.
std::optional<std::string> merge(column& target, const column& other);
// Adds and widens the inferred columns for a row, and lets columns be null. It passes over a value that cannot fit. Throws invalid.
void widen(column& root, const json::node& row);
// Gives an inferred column its type in an earlier version, unless Avro promotes that type to the inferred one.
void keep_compatible(column& target, const column& earlier);

}  // namespace mqb::schema_registry::avro
