// Derives the sizes of librdkafka's fetches and of its queue from the route's byte budget.
#pragma once

#include "client.hpp"

namespace mqb::kafka {

// Whether librdkafka has the patches in librdkafka-patches.
bool is_library_patched();

// Defaults for a consumer, with which it reads ahead about half of `byte_budget`. 0 is no budget.
properties fetch_limits(const config& settings, std::uint64_t byte_budget);

}  // namespace mqb::kafka
