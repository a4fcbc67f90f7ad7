// JSON for the common values of Python, several times faster than its module `json`. That module handles the rest and reports errors.
#pragma once

#include <pybind11/pybind11.h>

#include <string_view>

namespace mqb::bindings {

// Returns `Ellipsis` if the text is invalid, deeply nested or has an integer beyond 64 bits.
[[nodiscard]] pybind11::object parse_json(std::string_view text);
// Returns None unless the value consists of dict with str keys, list, str, 64-bit int, finite float, bool and None, without subclasses.
[[nodiscard]] pybind11::object format_json(pybind11::handle value);

}  // namespace mqb::bindings
