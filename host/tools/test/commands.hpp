// The command test. It returns the exit code.
#pragma once

#include "host/runtime/type_lookup.hpp"

namespace mqb::host {

struct test_options {
    std::vector<std::string> files;  // and folders
    plugin_options plugins;
    std::string only;   // a part of the names of tests
    std::string junit;  // a file
};
[[nodiscard]] int run_tests(const test_options& options);

}  // namespace mqb::host
