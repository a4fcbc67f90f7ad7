// The arguments of a queue that make the broker discard messages.
#pragma once

#include "config.hpp"

namespace mqb::amqp {

// Logs one warning for each such entry of queue_arguments.
void warn_of_queue_limits(sdk::host_ref host, const config& options, std::string_view queue);

}  // namespace mqb::amqp
