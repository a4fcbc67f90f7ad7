// The commands that help to write a route file: `new route`, and `schema` for editors. Each returns the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <string>

namespace mqb::host {

struct new_route_options {
    std::string name, file;
    std::string from = "file", to = "file";
    plugin_options plugins;
};
[[nodiscard]] int new_route(const new_route_options& options);

struct schema_options {
    plugin_options plugins;
    std::string output;  // a file; empty or "-": standard output
};
[[nodiscard]] int print_schema(const schema_options& options);

}  // namespace mqb::host
