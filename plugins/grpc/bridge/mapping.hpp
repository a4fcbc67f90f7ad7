// Converts between a route's messages and serialized BridgeMessages.
#pragma once

#include "bridge/wire.hpp"

#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/send_call.hpp>

namespace mqb::grpc::bridge {

// Threads: one at a time.
class message_reader {
public:
    explicit message_reader(sdk::host_ref host) : omissions_(host) {}

    // Both throw malformed_message.
    void add(sdk::batch& batch, std::string_view bytes);
    // Passes a reply to the route, and sets the outcome of its request.
    void answer(const sdk::send_call& request, std::uint32_t index, std::string_view bytes);

private:
    bridge_message read(std::string_view bytes);

    sdk::broker::omissions omissions_;
    sdk::broker::arrival arrival_;
    string_map entries_;
};

// Threads: one at a time.
class message_writer {
public:
    message_writer(sdk::host_ref host, std::string topic) : omissions_(host), topic_(std::move(topic)) {}

    // The result is valid until the next call.
    std::string_view write(sdk::message_view message, std::string_view id);

private:
    void add_entry(std::string_view name, const sdk::metadata_entry& entry);

    sdk::broker::omissions omissions_;
    const std::string topic_;
    std::string bytes_, value_;
    std::vector<std::string_view> names_;
};

// The message's id, or a new one if it has none.
sdk::message_id id_or_new(sdk::message_view message);

std::string oversize_reason(std::size_t size, std::uint64_t limit);

}  // namespace mqb::grpc::bridge
