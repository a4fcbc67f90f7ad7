// idle_watch: looks from time to time whether partitions of a stream have been without a reader for too long.
#pragma once

#include "stream.hpp"

#include <mqb/sdk/timer.hpp>

#include <algorithm>

namespace mqb::memory {

// A member of an endpoint of the stream, which outlives the watch. Threads: start once, by the endpoint; the rest on threads of the host.
class idle_watch {
public:
    void start(const sdk::host_ref& host, stream& of, const std::string& topic) {
        host_ = host, of_ = &of, topic_ = topic;
        if (of.most().idle_ns != 0) again();
    }

private:
    static constexpr std::uint64_t shortest_ns = 50'000'000, longest_ns = 60'000'000'000;

    void again() {
        const auto rang = [](void* self, bool on_time) {
            if (on_time) static_cast<idle_watch*>(self)->look();
        };
        (void)timer_.start(host_, host_.now() + std::clamp(of_->most().idle_ns / 4, shortest_ns, longest_ns), rang, this);
    }
    void look() {
        const std::uint64_t dropped = of_->drop_idle(host_.now());
        if (dropped != 0) {
            host_.count("dropped_idle", static_cast<std::int64_t>(dropped));
            host_.warning("stream_buffer \"", topic_, "\": ", dropped,
                          " messages are dropped: their partitions had no reader for idle_ttl (", of_->most().idle_ns / 1'000'000'000,
                          " s)");
        }
        again();
    }

    sdk::host_ref host_;
    stream* of_ = nullptr;
    std::string topic_;
    sdk::timer timer_;
};

}  // namespace mqb::memory
