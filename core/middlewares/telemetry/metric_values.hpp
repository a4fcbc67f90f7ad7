// The definition and the values of a metric that a route declares.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace mqb::core {

struct metric_definition {
    std::string name;
    std::string type;  // counter, gauge or histogram
    std::string help;
    std::vector<std::string> labels;  // sorted
    std::vector<double> bounds;       // of a histogram's buckets: ascending and inclusive; the last bucket has none
    std::uint64_t max_series = 0;

    [[nodiscard]] bool is_gauge() const noexcept { return std::string_view{type} == "gauge"; }
    [[nodiscard]] bool is_compatible(const metric_definition& other) const {
        return type == other.type && labels == other.labels && bounds == other.bounds;
    }
};

struct metric_series {
    double value = 0;                    // of a histogram: the sum
    std::vector<std::uint64_t> buckets;  // not cumulative
};

// The key of a series is its label values, each followed by this character, which they do not contain.
inline constexpr char metric_label_end = '\n';

struct metric_values {
    std::string route;
    metric_definition definition;
    std::map<std::string, metric_series> series;
    std::uint64_t overflows = 0;  // updates that found max_series reached
    std::uint64_t errors = 0;     // messages without a usable value
};

}  // namespace mqb::core
