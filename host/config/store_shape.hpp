// store_shape: what a route file says where a store is wanted.
//
//   store := SCHEME "://" place ["?" field "=" value ("&" …)*]  |  path  |  {SCHEME: {field: value, …}}
//
// The scheme, up to a `+`, names the store; a path alone is one of the store `embedded`.
#pragma once

#include "host/config/endpoint_shape.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

// Its configuration is the URL or the map. Without a type after an error was told.
[[nodiscard]] typed_config read_store(const nested_value& given, findings& to);

// The configuration as a map. A field whose role in a URI is `driver` gets the whole URL, else that of the role `path` gets the place.
// A field `table` of which nothing is said gets `table`.
[[nodiscard]] node_ptr fields_of_store(const typed_config& what, const schema& against, const std::string& table, findings& to);

}  // namespace mqb::config
