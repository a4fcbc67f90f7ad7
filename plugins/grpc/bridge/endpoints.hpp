// The four roles in which an endpoint uses the Bridge service.
#pragma once

#include "endpoint.hpp"

namespace mqb::grpc::bridge {

// Serves Publish and PublishBatch.
std::unique_ptr<input> make_server_input(const sdk::context& context, const config& settings);
sdk::promises server_input_promises();

// Calls Publish and PublishBatch.
std::unique_ptr<output> make_client_output(const sdk::context& context, const config& settings);
sdk::promises client_output_promises();

// Serves Subscribe and Acknowledge.
std::unique_ptr<output> make_server_output(const sdk::context& context, const config& settings);
sdk::promises server_output_promises();

// Calls Subscribe and Acknowledge.
std::unique_ptr<input> make_client_input(const sdk::context& context, const config& settings);
sdk::promises client_input_promises(const config& settings);

}  // namespace mqb::grpc::bridge
