#include "core/middlewares/telemetry/metric_registry.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

metric_family::metric_family(std::string route, metric_definition definition) {
    summary_.route = std::move(route);
    summary_.definition = std::move(definition);
    const std::size_t label_count = summary_.definition.labels.size();
    for (std::size_t i = 0; i < label_count; ++i) overflow_key_.append("(other)").push_back(metric_label_end);
    // Prometheus misses the first increase of a series that does not start at zero.
    if (label_count == 0 && !summary_.definition.is_gauge()) series_at({});
}

bool metric_family::admits(const std::string& key) const {
    const std::size_t regular_series = series_.size() - series_.count(overflow_key_);
    return regular_series < summary_.definition.max_series || key == overflow_key_ || series_.contains(key);
}

metric_family::tracked_series& metric_family::series_at(const std::string& key) {
    tracked_series& series = series_[key];
    const std::vector<double>& bounds = summary_.definition.bounds;
    if (!bounds.empty()) series.content.buckets.resize(bounds.size() + 1);
    return series;
}

void metric_family::update(tracked_series& series, double value) const {
    series.has_changed = true;
    series.content.value = summary_.definition.is_gauge() ? value : series.content.value + value;
    const std::vector<double>& bounds = summary_.definition.bounds;
    if (bounds.empty()) return;
    const auto bucket = std::ranges::lower_bound(bounds, value) - bounds.begin();
    ++series.content.buckets[static_cast<std::size_t>(bucket)];
}

bool metric_family::record_if_known(const std::string& key, double value) {
    const std::lock_guard lock{mutex_};
    const auto found = series_.find(key);
    if (found == series_.end()) return false;
    update(found->second, value);
    return true;
}

bool metric_family::record(const std::string& key, double value) {
    const std::lock_guard lock{mutex_};
    const bool is_admitted = admits(key);
    if (!is_admitted) ++summary_.overflows;
    update(series_at(is_admitted ? key : overflow_key_), value);
    return is_admitted;
}

void metric_family::count_error() {
    const std::lock_guard lock{mutex_};
    ++summary_.errors;
}

bool metric_family::redefine(const metric_definition& definition) {
    const std::lock_guard lock{mutex_};
    if (!summary_.definition.is_compatible(definition)) return false;
    if (!definition.help.empty()) summary_.definition.help = definition.help;
    summary_.definition.max_series = definition.max_series;
    return true;
}

metric_values metric_family::values() const {
    const std::lock_guard lock{mutex_};
    metric_values copy = summary_;
    for (const auto& [key, series] : series_) copy.series.emplace_hint(copy.series.end(), key, series.content);
    return copy;
}

metric_values metric_family::take_changes() {
    const std::lock_guard lock{mutex_};
    metric_values changes = summary_;
    summary_.overflows = 0;
    summary_.errors = 0;
    for (auto& [key, series] : series_) {
        if (!std::exchange(series.has_changed, false)) continue;
        changes.series.emplace_hint(changes.series.end(), key, series.content);
        series.content.value = 0;
        std::ranges::fill(series.content.buckets, std::uint64_t{0});
    }
    return changes;
}

void metric_family::merge(const metric_values& changes) {
    const std::lock_guard lock{mutex_};
    summary_.overflows += changes.overflows;
    summary_.errors += changes.errors;
    for (const auto& [key, change] : changes.series) {
        const bool is_admitted = admits(key);  // a restarted process does not know the earlier series
        if (!is_admitted) ++summary_.overflows;
        metric_series& series = series_at(is_admitted ? key : overflow_key_).content;
        series.value = summary_.definition.is_gauge() ? change.value : series.value + change.value;
        for (std::size_t i = 0; i < series.buckets.size(); ++i) series.buckets[i] += change.buckets.at(i);
    }
}

metric_registry& metric_registry::of_process() {
    static metric_registry registry;
    return registry;
}

void metric_registry::start_keeping() {
    const std::lock_guard lock{mutex_};
    is_keeping_ = true;
}

std::shared_ptr<metric_family> metric_registry::open(const std::string& route, const metric_definition& definition) {
    const std::lock_guard lock{mutex_};
    const family_id id{route, definition.name};
    const auto found = families_.find(id);
    if (found != families_.end() && found->second->redefine(definition)) return found->second;
    auto family = std::make_shared<metric_family>(route, definition);
    if (is_keeping_) families_[id] = family;
    return family;
}

void metric_registry::retain(const std::set<family_id>& declared) {
    const std::lock_guard lock{mutex_};
    std::erase_if(families_, [&](const auto& family) { return family.second.use_count() == 1 && !declared.contains(family.first); });
}

std::vector<metric_values> metric_registry::values() const {
    const std::lock_guard lock{mutex_};
    std::vector<metric_values> all;
    all.reserve(families_.size());
    for (const auto& family : families_) all.push_back(family.second->values());
    return all;
}

std::vector<metric_values> metric_registry::take_changes() {
    const std::lock_guard lock{mutex_};
    std::vector<metric_values> all;
    for (const auto& family : families_) {
        metric_values changes = family.second->take_changes();
        if (!changes.series.empty() || changes.errors != 0) all.push_back(std::move(changes));
    }
    return all;
}

void metric_registry::merge(const std::vector<metric_values>& changes) {
    for (const metric_values& change : changes) open(change.route, change.definition)->merge(change);
}

}  // namespace mqb::core
