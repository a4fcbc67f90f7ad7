// Completes a connector's routes with what the worker provides: the Kafka endpoint and the error policy.
#pragma once

#include "../connector.hpp"

namespace mqb::connect_import {

void add_kafka_endpoints(connector& subject);
void add_error_policy(connector& subject);
/// The step for a source whose records have a null key, no headers and no timestamp of their own.
node bare_record_step();

}  // namespace mqb::connect_import
