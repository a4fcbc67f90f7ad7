// Finds and reports the arguments of a queue that make the broker discard messages.
#pragma once

#include "config.hpp"

namespace mqb::amqp {

// Logs one warning for each such argument.
void warn_of_queue_limits(sdk::host_ref host, std::string_view queue, const arguments& declared);

// RabbitMQ refuses a declaration with the first argument in which the existing queue differs, and with its value. This puts that value
// into `declared`. Returns false if the refusal names no new one.
bool adopt_difference(std::string_view refusal, arguments& declared);

}  // namespace mqb::amqp
