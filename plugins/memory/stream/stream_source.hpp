// stream_source: the reading end of one partition of a stream_buffer.
#pragma once

#include "../channel/channel_source.hpp"
#include "config.hpp"
#include "idle_watch.hpp"

namespace mqb::memory {

// Threads: as channel_source.
class stream_source final : public channel_source {
public:
    stream_source(const sdk::host_ref& host, const stream_config& with);
    ~stream_source() override;

    void connect() override;

private:
    const stream_config config_;
    std::shared_ptr<stream> stream_;
    idle_watch watch_;
};

}  // namespace mqb::memory
