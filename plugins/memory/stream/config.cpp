#include "config.hpp"

#include <mqb/plugin.h>
#include <mqb/sdk/status.hpp>

namespace mqb::memory {

void stream_config::check(std::uint32_t side) const {
    if (side != MQB_SIDE_CONSUMER) return;
    if (!correlation_id || correlation_id->empty())
        throw sdk::bad_config("correlation_id: is required on an input, where it selects the partition to read");
    if (correlation_id->size() > longest_correlation_id)
        throw sdk::bad_config("correlation_id: has ", correlation_id->size(), " bytes; the limit is ", longest_correlation_id);
}

}  // namespace mqb::memory
