// Keeps the values of `metric` steps beyond the workers, runs and reloads of their routes. Any thread.
#pragma once

#include "core/middlewares/telemetry/metric_values.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <set>

namespace mqb::core {

// One metric of one route. It has at most max_series series, and one more for the updates that exceed them.
class metric_family {
public:
    metric_family(std::string route, metric_definition definition);

    // False if there is no such series; nothing is recorded then.
    [[nodiscard]] bool record_if_known(const std::string& key, double value);
    // False if the value went to the overflow series.
    [[nodiscard]] bool record(const std::string& key, double value);
    void count_error();

    // Takes over the help text and the limit. False if the values do not fit the new definition.
    [[nodiscard]] bool redefine(const metric_definition& definition);
    [[nodiscard]] metric_values values() const;
    // What has been recorded since the last call, for `merge` in another process.
    [[nodiscard]] metric_values take_changes();
    void merge(const metric_values& changes);

private:
    struct tracked_series {
        metric_series content;
        bool has_changed = true;
    };

    [[nodiscard]] bool admits(const std::string& key) const;
    tracked_series& series_at(const std::string& key);
    void update(tracked_series& series, double value) const;

    mutable std::mutex mutex_;
    metric_values summary_;  // without series
    std::map<std::string, tracked_series> series_;
    std::string overflow_key_;
};

class metric_registry {
public:
    using family_id = std::pair<std::string, std::string>;  // the names of the route and the metric

    static metric_registry& of_process();

    // Until this is called, nothing reads the values, so a family ends with its step.
    void start_keeping();
    // An incompatible definition starts from zero.
    [[nodiscard]] std::shared_ptr<metric_family> open(const std::string& route, const metric_definition& definition);
    // Forgets the other families, unless a step still uses them.
    void retain(const std::set<family_id>& declared);

    [[nodiscard]] std::vector<metric_values> values() const;
    [[nodiscard]] std::vector<metric_values> take_changes();
    void merge(const std::vector<metric_values>& changes);

private:
    mutable std::mutex mutex_;
    std::map<family_id, std::shared_ptr<metric_family>> families_;
    bool is_keeping_ = false;
};

}  // namespace mqb::core
