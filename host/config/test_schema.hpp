// test_schema: what the list `tests` may say, in a route file or beside it.
#pragma once

#include "host/config/schema.hpp"

namespace mqb::config {

[[nodiscard]] const schema& test_schema();

}  // namespace mqb::config
