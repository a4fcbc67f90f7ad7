// The last 15 minutes of each route, from which the live page draws its plots when it opens.
#pragma once

#include "host/server/supervisor/supervisor.hpp"

#include <boost/json/object.hpp>

#include <deque>

namespace mqb::host::admin {

// It reads only counters, so it wakes no route and asks no source. A route takes about 6 KB. Threads: the supervisor's.
class route_history {
public:
    explicit route_history(supervisor& routes) : routes_(routes), timer_(routes.control()) {}

    void start();
    // The sources have been asked for their lag, which is then recorded for a minute.
    void note_fresh_lags();

    // {"samples": [{"time", "received", "delivered", "lag", "p50", "p99"}]}, oldest first. Times are those of `clock_seconds`.
    [[nodiscard]] boost::json::object samples_json(const std::string& route) const;
    // Adds the latest "delivered_per_second" to the details of each route in a status.
    void add_rates(boost::json::object& status) const;

private:
    using latency_counts = std::array<std::uint64_t, histogram::bounds_seconds.size() + 1>;

    // Rates and quantiles of the interval before `time`. A negative value is unknown.
    struct sample {
        double time = 0;
        float received = 0;
        float delivered = 0;
        float lag = -1;
        float p50 = -1;
        float p99 = -1;
    };
    struct timeline {
        std::deque<sample> samples;
        // The counters at the last sample.
        std::uint64_t received = 0;
        std::uint64_t delivered = 0;
        latency_counts latencies{};
    };

    void sample_routes();
    void add_sample(timeline& line, const route_brief& brief, double now) const;

    supervisor& routes_;
    boost::asio::steady_timer timer_;
    std::map<std::string, timeline> timelines_;  // by route
    double sampled_at_ = 0;
    double lags_valid_until_ = 0;
};

}  // namespace mqb::host::admin
