// The host's observer of one run of a route.
#pragma once

#include "core/tables/table_observer.hpp"
#include "host/server/routes/route_metrics.hpp"
#include "host/server/routes/tap_point.hpp"
#include "host/server/services/lease.hpp"

#include <functional>
#include <mutex>
#include <string>

namespace mqb::host {

// Shared by all runs of a route with the same name.
struct route_probes {
    route_metrics metrics;
    tap_point tap;
};

// How the stop of a route proceeds. Called on the route's coroutine; each may be empty.
struct stop_hooks {
    std::function<void()> on_extended;  // empty: the shutdown timeout is fixed
    std::function<void()> on_closed;
    std::function<void(std::string cause)> on_overdue;  // empty: the route gives up by itself
};

class route_monitor final : public core::table_observer {
public:
    // `term` is null unless the route is exclusive.
    route_monitor(std::shared_ptr<route_probes> probes, std::shared_ptr<const lease_term> term, stop_hooks hooks = {},
                  core::table_task task = core::table_task::follow)
        : probes_(std::move(probes)), term_(std::move(term)), hooks_(std::move(hooks)), task_(task) {}

    // These four may be called from any thread.
    [[nodiscard]] bool is_fenced() noexcept override {
        if (term_ && term_->is_over()) is_fenced_ = true;
        return is_fenced_;
    }
    [[nodiscard]] bool is_losing_lease() noexcept { return is_fenced() || (term_ && term_->requires_stop()); }
    void skip_drain() noexcept { drains_ = false; }
    // The last report about the route's tables; empty if there is none.
    [[nodiscard]] std::string tables() const {
        const std::lock_guard lock{mutex_};
        return tables_;
    }

    // Before the route is created.
    void observe_points(const core::route_definition& route) {
        points_ = std::make_shared<core::route_points>(route);
        probes_->tap.observe(points_);
    }
    [[nodiscard]] core::route_points* points() noexcept override { return points_.get(); }

    // From any thread. Without it, the route has no share.
    void set_byte_share(std::uint64_t bytes) noexcept { byte_share_ = bytes; }
    [[nodiscard]] std::uint64_t byte_share(std::uint64_t /*defined*/) const noexcept override { return byte_share_; }

    [[nodiscard]] route_probes& probes() const noexcept { return *probes_; }
    [[nodiscard]] const lease_term* term() const noexcept { return term_.get(); }

    // Before the start.
    void set_watcher(std::shared_ptr<core::ledger_watcher> watcher) noexcept { watcher_ = std::move(watcher); }
    [[nodiscard]] core::ledger_watcher* watcher() noexcept override { return watcher_.get(); }
    [[nodiscard]] core::ledger_watcher* watcher_of_stored() noexcept override { return watcher_.get(); }

    [[nodiscard]] bool drains_at_stop() const noexcept override { return drains_; }
    void on_received(const core::message_list& messages) noexcept override { probes_->tap.offer(messages); }
    void on_sent(std::uint64_t duration_ns) noexcept override { probes_->metrics.send_duration.add(duration_ns, 1); }
    void on_settled(std::uint64_t messages, std::uint64_t latency_ns) noexcept override {
        probes_->metrics.latency.add(latency_ns, messages);
    }
    void on_retry(std::uint64_t messages) noexcept override { probes_->metrics.retries += messages; }
    void on_reconnect() noexcept override { probes_->metrics.reconnects.add(1); }
    [[nodiscard]] bool extend_stop() noexcept override {
        if (!hooks_.on_extended) return false;
        hooks_.on_extended();
        return true;
    }
    void on_closed() noexcept override {
        if (hooks_.on_closed) hooks_.on_closed();
    }
    [[nodiscard]] bool adopt_overdue_stop(std::string_view cause) noexcept override {
        if (!hooks_.on_overdue) return false;
        hooks_.on_overdue(std::string{cause});
        return true;
    }
    [[nodiscard]] core::table_task task() const noexcept override { return task_; }
    void note_omitted_steps() noexcept { omits_steps_ = true; }
    [[nodiscard]] bool omits_steps() const noexcept override { return omits_steps_; }
    void on_tables(std::string report) noexcept override {
        const std::lock_guard lock{mutex_};
        tables_ = std::move(report);
    }

private:
    const std::shared_ptr<route_probes> probes_;
    const std::shared_ptr<const lease_term> term_;
    const stop_hooks hooks_;
    const core::table_task task_;
    std::shared_ptr<core::ledger_watcher> watcher_;
    std::shared_ptr<core::route_points> points_;
    bool omits_steps_ = false;  // set before the start
    std::atomic<bool> is_fenced_{false}, drains_{true};
    std::atomic<std::uint64_t> byte_share_{0};
    mutable std::mutex mutex_;  // guards tables_
    std::string tables_;
};

}  // namespace mqb::host
