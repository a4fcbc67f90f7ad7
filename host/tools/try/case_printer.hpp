// Writes a test and its results as YAML.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/tools/test/mocks.hpp"

namespace mqb::host {

// One item of the list `tests`. It expects what both runs have in common, which leaves out random values, and no secrets.
[[nodiscard]] std::string case_yaml(const test_case& test, const observations& first, const observations& second, const scrubber& secrets,
                                    std::size_t indentation);

}  // namespace mqb::host
