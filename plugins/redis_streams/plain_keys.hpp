// Applies store entries to ordinary Redis strings, with GET, SET and DEL.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/store.hpp>

namespace mqb::redis_streams {

// Plain keys have no version, so conditional writes, renewals and scans throw bad_config. A GET of a key that has another type, or more
// than 1 MiB, is a conflict.
void apply_to_plain_keys(connection& redis, const sdk::apply_call& call);

}  // namespace mqb::redis_streams
