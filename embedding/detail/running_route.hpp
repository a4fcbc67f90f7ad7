// running_route: a route that an application has deployed. Private.
#pragma once

#include "core/route.hpp"
#include "embedding/detail/occupant.hpp"
#include "host/config/known_types.hpp"

#include <memory>
#include <string>

namespace mqb::embedding {

// Any thread.
class running_route final : public occupant, public std::enable_shared_from_this<running_route> {
public:
    // The types are its own: those of other routes may be looked up while it runs.
    running_route(core::route_definition definition, std::shared_ptr<const config::known_types> types, const std::shared_ptr<engine>& in);

    // Once.
    void start();
    void pause();
    void resume();
    [[nodiscard]] core::route_snapshot snapshot() const;
    [[nodiscard]] bool has_own_handler() const noexcept override { return has_own_handler_; }

private:
    void begin_stop() override;
    void abandon(const std::string& cause) override;
    void tell_blocked(const std::string& cause) override;
    void on_ended();
    // Null when it has ended.
    [[nodiscard]] std::shared_ptr<core::route> living() const;

    const bool has_own_handler_;
    std::shared_ptr<core::route> route_;
    core::route_snapshot last_;  // when it has ended
};

}  // namespace mqb::embedding
