// One run of a route, as the supervisor controls it.
#pragma once

#include "core/route.hpp"
#include "host/server/routes/report.hpp"

#include <functional>
#include <string>
#include <utility>

namespace mqb::host {

// The functions are those of core::route. Threads: the supervisor's.
class route_run {
public:
    virtual ~route_run() = default;
    virtual void start(std::function<void()> on_ended) = 0;
    virtual void stop() = 0;
    virtual void pause() = 0;
    virtual void resume() = 0;
    virtual void set_blocked(std::string) {}
    virtual void ask_lag(std::function<void()> told) = 0;
    virtual void control_input(std::string name, std::string request, core::control_callback done) = 0;
    [[nodiscard]] virtual core::route_snapshot snapshot() const = 0;
    [[nodiscard]] virtual core::route_state current_state() const { return snapshot().state; }
    // Adds what the snapshot does not say.
    virtual void complete(route_report&) const {}
    // Of its own process, if it has one.
    [[nodiscard]] virtual std::uint64_t resident_bytes() const { return 0; }
};

// A run in this process.
class local_run final : public route_run {
public:
    local_run(core::route_definition definition, const core::route_environment& in) : route_(std::move(definition), in) {}

    void start(std::function<void()> on_ended) override { route_.start(std::move(on_ended)); }
    void stop() override { route_.stop(); }
    void pause() override { route_.pause(); }
    void resume() override { route_.resume(); }
    void set_blocked(std::string cause) override { route_.set_blocked(std::move(cause)); }
    void ask_lag(std::function<void()> told) override { route_.ask_lag(std::move(told)); }
    void control_input(std::string name, std::string request, core::control_callback done) override {
        route_.control_input(std::move(name), std::move(request), std::move(done));
    }
    [[nodiscard]] core::route_snapshot snapshot() const override { return route_.snapshot(); }
    [[nodiscard]] core::route_state current_state() const override { return route_.state(); }

private:
    core::route route_;
};

}  // namespace mqb::host
