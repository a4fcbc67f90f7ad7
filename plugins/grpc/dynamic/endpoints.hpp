// The input and the output that call a method described by a descriptor set or by reflection.
#pragma once

#include "endpoint.hpp"

namespace mqb::grpc::dynamic {

inline constexpr sdk::promises input_promises = sdk::promises().takes(MQB_ACK).emptied_at_stop();
inline constexpr sdk::promises output_promises = sdk::promises().orders_on_request();

// Both throw bad_config.
std::unique_ptr<input> make_input(const sdk::context& context, const config& settings);
std::unique_ptr<output> make_output(const sdk::context& context, const config& settings);

}  // namespace mqb::grpc::dynamic
