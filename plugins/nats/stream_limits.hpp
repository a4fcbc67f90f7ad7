// Reports the limits at which an existing stream drops unread messages. The route never changes such a stream.
#pragma once

#include "config.hpp"
#include "jetstream_info.hpp"

namespace mqb::nats {

// Threads: one.
class stream_limits {
public:
    explicit stream_limits(const sdk::context& context)
        : host_(context.host()), requires_at_least_once_(context.requires_at_least_once()) {}

    // Warns if the stream is not the work queue that the options ask for, or if the route requires at least once and the stream has a
    // limit that the options do not state. It does not repeat a warning.
    void report(const config& options, const stream_info& stream);

private:
    const sdk::host_ref host_;
    const bool requires_at_least_once_;
    std::string last_warning_;
};

}  // namespace mqb::nats
