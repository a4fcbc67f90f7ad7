// JSON for the common values of Python, several times faster than its module `json`. That module handles the rest and reports errors.
#pragma once

#include "bindings/python/object.hpp"

#include <string_view>

namespace mqb::bindings::python {

// Returns `Ellipsis` if the text is invalid, deeply nested or has an integer beyond 64 bits.
[[nodiscard]] object parse_json(std::string_view text);
// Returns None unless the value consists of dict with str keys, list, str, 64-bit int, finite float, bool and None, without subclasses.
[[nodiscard]] object format_json(PyObject* value);

}  // namespace mqb::bindings::python
