#include "host/server/admin/route_history.hpp"

#include "host/server/timers.hpp"

#include <boost/json/array.hpp>

#include <numeric>
#include <span>

namespace mqb::host::admin {

namespace {

constexpr std::chrono::seconds history_interval{5};
constexpr std::size_t max_history_samples = 180;
constexpr double lag_validity_seconds = 60;

double clock_seconds() { return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count(); }

// Stores the new value. A route that was removed and added again counts from zero.
std::uint64_t counter_increase(std::uint64_t& previous, std::uint64_t current) {
    const std::uint64_t increase = current >= previous ? current - previous : current;
    previous = current;
    return increase;
}

// Interpolates within the bucket, as histogram_quantile does in Prometheus. Negative without any messages.
float latency_quantile(double fraction, std::span<const std::uint64_t> counts) {
    double rank = fraction * static_cast<double>(std::accumulate(counts.begin(), counts.end(), std::uint64_t{0}));
    if (rank <= 0) return -1;
    double lower = 0;
    for (std::size_t i = 0; i < histogram::bounds_seconds.size(); ++i) {
        const double upper = histogram::bounds_seconds[i];
        const auto count = static_cast<double>(counts[i]);
        if (rank <= count) return static_cast<float>(lower + (upper - lower) * rank / count);
        rank -= count;
        lower = upper;
    }
    return static_cast<float>(lower);
}

boost::json::value known_or_null(float number) {
    return number < 0 ? boost::json::value() : boost::json::value(static_cast<double>(number));
}

}  // namespace

void route_history::start() {
    sampled_at_ = clock_seconds();
    call_after(timer_, history_interval, [this] {
        sample_routes();
        start();
    });
}

void route_history::note_fresh_lags() { lags_valid_until_ = clock_seconds() + lag_validity_seconds; }

void route_history::sample_routes() {
    const double now = clock_seconds();
    std::map<std::string, timeline> previous = std::exchange(timelines_, {});
    for (const route_brief& brief : routes_.briefs()) {
        const std::string& name = brief.route->name();
        timelines_.insert(previous.extract(name));
        add_sample(timelines_[name], brief, now);
    }
}

void route_history::add_sample(timeline& line, const route_brief& brief, double now) const {
    const route_report report = supervisor::full_report(brief);
    const auto per_second = [&](std::uint64_t count) { return static_cast<float>(static_cast<double>(count) / (now - sampled_at_)); };
    const core::ledger_totals& totals = report.snapshot.totals;
    sample next;
    next.time = now;
    next.received = per_second(counter_increase(line.received, totals.received));
    next.delivered = per_second(counter_increase(line.delivered, totals.delivered + totals.replied));
    if (const auto& lag = report.snapshot.lag; lag && now < lags_valid_until_)
        next.lag = static_cast<float>(lag->messages.value_or(lag->bytes.value_or(0)));

    latency_counts latencies{};
    for (std::size_t i = 0; i < latencies.size(); ++i)
        latencies[i] = counter_increase(line.latencies[i], brief.probes->metrics.latency.buckets[i].get());
    next.p50 = latency_quantile(0.5, latencies);
    next.p99 = latency_quantile(0.99, latencies);

    if (line.samples.size() == max_history_samples) line.samples.pop_front();
    line.samples.push_back(next);
}

boost::json::object route_history::samples_json(const std::string& route) const {
    boost::json::object response;
    boost::json::array& samples = response["samples"].emplace_array();
    const auto found = timelines_.find(route);
    if (found == timelines_.end()) return response;
    for (const sample& one : found->second.samples)
        samples.push_back(boost::json::object{{"time", one.time},
                                              {"received", known_or_null(one.received)},
                                              {"delivered", known_or_null(one.delivered)},
                                              {"lag", known_or_null(one.lag)},
                                              {"p50", known_or_null(one.p50)},
                                              {"p99", known_or_null(one.p99)}});
    return response;
}

void route_history::add_rates(boost::json::object& status) const {
    for (const auto& [name, line] : timelines_) {
        boost::json::value* const route = status.at("routes").as_object().if_contains(name);
        boost::json::value* const details = route != nullptr ? route->as_object().if_contains("details") : nullptr;
        if (details != nullptr) details->as_object()["delivered_per_second"] = static_cast<double>(line.samples.back().delivered);
    }
}

}  // namespace mqb::host::admin
