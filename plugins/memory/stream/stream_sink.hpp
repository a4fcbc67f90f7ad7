// stream_sink: the writing end of a stream_buffer.
#pragma once

#include "../sink.hpp"
#include "config.hpp"
#include "idle_watch.hpp"
#include "partition_send.hpp"
#include "stream.hpp"

namespace mqb::memory {

stream::limits limits_of(const stream_config& with);

// Threads: the host's calls one at a time; cancel, and a reader who makes room for a waiting send, on any thread.
class stream_sink final : public sink {
public:
    stream_sink(const sdk::host_ref& host, const stream_config& with);
    ~stream_sink() override;

    void connect() override;
    sdk::status send(sdk::send_call& call) override;
    void cancel(std::uint64_t operation) override;

private:
    struct waiting {
        std::shared_ptr<partition_send> what;
        std::vector<std::shared_ptr<channel>> into;
    };
    void remember(waiting one);
    std::vector<bool> withdraw(const waiting& one) const;

    const sdk::host_ref host_;
    const stream_config config_;
    std::shared_ptr<stream> stream_;
    std::mutex mutex_;
    std::vector<waiting> waiting_;  // sends that wait for room, and some that are over
    idle_watch watch_;
};

}  // namespace mqb::memory
