// Applies a worker's settings to a connector.
#pragma once

#include "reading/definition.hpp"

namespace mqb::connect_import {

/// Adds the worker's converters where the connector names none, and its Kafka client properties under `worker.`.
/// Without a worker, the fallback converter is assumed and noted.
void inherit_worker(const definition* worker, const char* fallback_converter, definition& target);
/// The worker's properties that concern only Connect itself.
std::vector<std::string> ignored_worker_keys(const definition& worker);

}  // namespace mqb::connect_import
