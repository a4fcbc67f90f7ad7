// Lists the headers of a received message, including the empty ones that nats.c misreads.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/headers.hpp>

#include <vector>

namespace mqb::nats {

// Borrowed from the message.
struct received_header {
    std::string_view name;
    std::string_view value;
};

// Sorted by name, because the client keeps no order. The values of one name keep theirs.
std::vector<received_header> received_headers(const message& from, broker::omissions& left_out);

}  // namespace mqb::nats
