// Writes captured changes as the records of MongoDB's own Kafka connector.
#pragma once

#include "config.hpp"
#include "document.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::mongodb {

// The stages of the change stream. Throws bad_config.
document change_event_pipeline(const config& settings);

// The insert that stands for a document of the snapshot.
document snapshot_event(const config& settings, value stored);

bool has_record(const config& settings, value event);

// Adds the key to `head` and returns the payload. Throws rejected.
std::string write_change_event(const config& settings, broker::arrival& head, value event);

}  // namespace mqb::mongodb
