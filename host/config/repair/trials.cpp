#include "host/config/repair/trials.hpp"

#include "host/config/repair/tree_paths.hpp"

#include <algorithm>
#include <ctime>

namespace mqb::config::repair {

namespace {

constexpr std::chrono::seconds time_budget{3};
constexpr std::size_t most_focused_routes = 12;

std::chrono::nanoseconds thread_time() {
    timespec now{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
}

const entry* routes_of(const node_ptr& root) { return root ? root->find("routes") : nullptr; }

}  // namespace

bool is_missing_key(const finding& one) { return one.text == "missing"; }

finding_identity identity_of(const finding& one) {
    const std::string missing_key = is_missing_key(one) ? one.path.substr(one.path.rfind('.') + 1) : std::string{};
    return {one.file, one.at.line, one.at.column, missing_key, one.text};
}

trials::trials(std::vector<std::string> names, const route_checker& checker)
    : names_(std::move(names)), checker_(checker), deadline_(thread_time() + time_budget) {}

void trials::focus(const std::vector<node_ptr>& roots, const std::vector<finding>& errors) {
    for (const node_ptr& root : roots) {
        if (const entry* const routes = routes_of(root))
            for (const entry& route : routes->value->entries) skipped_routes_.insert(route.key);
    }
    if (skipped_routes_.size() <= most_focused_routes) return skipped_routes_.clear();
    std::size_t kept = 0;
    for (const finding& error : errors) {
        if (kept == most_focused_routes) return;
        kept += skipped_routes_.erase(error.route);  // it may use a part that stands elsewhere
        const auto file = std::ranges::find(names_, error.file);
        const entry* const routes = file == names_.end() ? nullptr : routes_of(roots[static_cast<std::size_t>(file - names_.begin())]);
        if (routes == nullptr || kept == most_focused_routes) continue;
        const std::vector<entry>& all = routes->value->entries;
        const auto is_above = [&](const entry& route) {
            return std::pair{route.at.line, route.at.column} <= std::pair{error.at.line, error.at.column};
        };
        const auto own = std::find_if(all.rbegin(), all.rend(), is_above);
        if (own == all.rend()) continue;
        kept += skipped_routes_.erase(own->key);
    }
}

trial_result trials::run(std::vector<node_ptr> roots) const {
    for (node_ptr& root : roots) {
        const entry* const routes = routes_of(root);
        if (routes == nullptr || skipped_routes_.empty()) continue;
        auto focused = std::make_shared<node>(*routes->value);
        std::erase_if(focused->entries, [&](const entry& route) { return skipped_routes_.contains(route.key); });
        root = with_member({root, static_cast<std::size_t>(routes - root->entries.data())}, std::move(focused));
    }
    trial_result result;
    findings found;
    const route_set set = read_route_trees(names_, roots, checker_.variables, found, result.secrets, checker_.spoken);
    checker_.check(set, found, result.secrets);
    for (const route_file& file : set.files)
        if (file.is_translated) result.translated_files.insert(file.name);
    for (finding& one : found.sorted())
        if (result.known.insert(identity_of(one)).second && one.how == severity::error) result.errors.push_back(std::move(one));
    return result;
}

bool trials::is_exhausted() const { return thread_time() > deadline_; }

}  // namespace mqb::config::repair
