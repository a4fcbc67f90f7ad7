// The backlog of a consumer group, measured without joining it.
#pragma once

#include "client.hpp"

namespace mqb::kafka {

// Empty if a topic is a pattern, or the cluster does not tell. Blocks for a few requests.
std::optional<std::uint64_t> lag_of_group(const client& cluster, const std::vector<std::string>& topics,
                                          const broker::start_position& start);

}  // namespace mqb::kafka
