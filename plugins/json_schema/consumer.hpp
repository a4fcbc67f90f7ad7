// Passes the valid messages of an input, and settles the others as `on_error` says.
#pragma once

#include "config.hpp"

namespace mqb::json_schema {

class consumer final : public payload::stateless_consumer {
public:
    consumer(const sdk::context& made, const config& with) : stateless_consumer(made, "json_schema", with.policy, with.make_factory()) {}
};

}  // namespace mqb::json_schema
