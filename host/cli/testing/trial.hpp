// trial: one test, run: the real engine and middlewares between mocks, on one thread, by a clock that jumps whenever nothing else can happen.
#pragma once

#include "host/cli/testing/mocks.hpp"

namespace mqb::host {

// memory: makes all its stores, each of them empty; may be null.
[[nodiscard]] observations run_trial(const test_case& test, const config::known_types& types,
                                     const std::shared_ptr<core::store_factory>& memory);

}  // namespace mqb::host
