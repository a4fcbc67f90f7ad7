// Converts between AMQP values and JSON. A second JSON text, the shape, records the types that JSON does not imply. It contains no data
// other than map keys and descriptors, so it cannot bring back a value that a route has changed or removed. Stored messages contain shapes:
//
//   null                            the implied types: null, boolean, int (long if it must be), double, string, list, map with string keys
//   "short"                         a scalar of this type
//   {KEY: SHAPE}                    a map
//   ["map", {KEY: SHAPE}, {KEY: TYPE}]   a map with other keys than strings; a key of the type "encoded" is the base64 of its encoding
//   ["list", SHAPE…], ["array", SHAPE…]
//   ["empty", BASE64]               an empty array, with its constructor
//   ["described", BASE64, SHAPE]    a value with these descriptors
#pragma once

#include "json/document.hpp"
#include "value.hpp"

namespace mqb::amqp1::codec {

inline constexpr int max_depth = 64;

// Replaces `json` and returns the shape, which is empty instead of null. Throws malformed, also beyond max_depth, and if the two texts
// would be many times larger than the value: an array of nulls has any length in ten bytes.
std::string to_json(const value& source, std::string& json);

// Threads: one.
class json_encoder {
public:
    // Ignores every part of the shape that does not fit. Throws malformed for invalid JSON, and has then appended nothing.
    void put(std::string& out, std::string_view json, std::string_view shape);

private:
    json::document content_, shape_;
};

}  // namespace mqb::amqp1::codec
