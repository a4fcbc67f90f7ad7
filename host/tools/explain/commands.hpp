// route_tools: the commands around a route file. Each answers the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"

#include <string>
#include <vector>

namespace mqb::host {

struct test_options {
    std::vector<std::string> files;  // and folders
    plugin_options plugins;
    std::string only;   // a part of the names of tests
    std::string junit;  // a file
};
[[nodiscard]] int run_tests(const test_options& options);

struct outline_options {
    std::vector<std::string> files;
    plugin_options plugins;
    std::string route;   // empty: all
    std::string format;  // of graph; empty: by the name of the output
    std::string output = "-";
    bool json = false;  // of explain
};
[[nodiscard]] int explain(const outline_options& options);
[[nodiscard]] int graph(const outline_options& options);

struct new_route_options {
    std::string name, file;
    std::string from = "file", to = "file";
    plugin_options plugins;
    int edition = 2;
};
[[nodiscard]] int new_route(const new_route_options& options);

// file: "-" for standard output. False: it cannot be written, which has been told.
[[nodiscard]] bool write_text(const std::string& file, std::string_view text);

}  // namespace mqb::host
