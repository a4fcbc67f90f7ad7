#include "sync_choice.hpp"

#include <mqb/saved_state.h>

namespace mqb::file {

// An acknowledgement has to wait for the disk wherever it makes somebody forget a message. An in-process input passes it on to the route
// that has sent the message, and without a route the caller gets it.
fsync_mode choose_sync(fsync_mode configured, const sdk::context& route) noexcept {
    if (configured != fsync_mode::by_input) return configured;
    if (route.input_promises(MQB_KEEPS_POSITION) || route.input_promises(MQB_EMPTIED_AT_STOP)) return fsync_mode::batch;
    if (route.input_promises(MQB_ROUTE_SAVES_STATE)) return fsync_mode::batch;
    if (route.drains() || route.input_promises(MQB_FINITE)) return fsync_mode::at_end;
    return route.input_promises(MQB_ACKNOWLEDGES) || route.route().empty() ? fsync_mode::batch : fsync_mode::periodic;
}

}  // namespace mqb::file
