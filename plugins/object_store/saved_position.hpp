// The progress of an input as a checkpoint: in a file, in an object, or in a store of the host.
#pragma once

#include "bucket.hpp"

namespace mqb::object_store {

// Requires `group`. `settings` and `state` must outlive the result. Errors: as for bucket.
support::checkpoint open_checkpoint(sdk::host_ref host, const support::checkpoint_context& context, const config& settings,
                                    aws::endpoint_state& state);

// Serves `mqbridge checkpoint`, for which the position is the last key that was read.
sdk::checkpoint_report handle_by_key(const support::checkpoint& checkpoint, sdk::checkpoint_request request);

// Throws bad_config for a position that has no place to be saved.
[[noreturn]] void refuse_missing_store();

}  // namespace mqb::object_store
