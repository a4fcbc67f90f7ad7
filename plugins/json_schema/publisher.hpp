// Sends the valid messages of a batch to the output, and rejects or discards the others.
#pragma once

#include "config.hpp"

namespace mqb::json_schema {

class publisher final : public payload::stateless_publisher {
public:
    publisher(const sdk::context& made, const config& with) : stateless_publisher(made, "json_schema", with.policy, with.make_factory()) {}
    // Only a part of a batch may reach the output.
    static void promise(const config&, sdk::promises& inner) noexcept { inner.clear(MQB_TRANSACTIONAL); }
};

}  // namespace mqb::json_schema
