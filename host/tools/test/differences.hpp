// differences: between what a test expects and what was seen.
#pragma once

#include "host/tools/test/mocks.hpp"

namespace mqb::host {

// Lines for people: the place, then `- expected` and `+ seen`. None: the test has passed. `places` names its files.
[[nodiscard]] std::vector<std::string> differences(const test_case& test, const observations& seen, const config::findings& places);

}  // namespace mqb::host
