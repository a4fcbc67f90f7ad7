#include "embedding/detail/running_route.hpp"

#include "embedding/detail/engine.hpp"
#include "host/state/step_directories.hpp"

#include <utility>

namespace mqb::embedding {

running_route::running_route(core::route_definition definition, std::shared_ptr<const config::known_types> types,
                             const std::shared_ptr<engine>& in)
    : occupant(definition.name, definition.shutdown_timeout, channels_of(definition), in),
      has_own_handler_(types->handlers.find(route::own_handler_name) != nullptr) {
    core::route_environment around{types->endpoints, types->middlewares, in->log(), in->executor(),
                                   in->dead_letters(definition.requires_exactly_once)};
    around.waiting = in->waiting();
    definition.has_stored_messages = in->has_waiting_messages(definition.name);
    // The route keeps this for as long as there is anything of it, and with it the types that it uses.
    const auto directories = [types, weak = std::weak_ptr{in}](std::string_view route, std::string_view path) {
        const auto still = weak.lock();
        return still ? still->instance_directory(route, path) : std::string{};
    };
    around.directory_of = state::adopting_step_directories(directories, definition, in->log());
    route_ = std::make_shared<core::route>(std::move(definition), around);
}

void running_route::start() {
    const std::shared_ptr<core::route> made = living();
    made->start([weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->on_ended();
    });
}

// What is left of the route is destroyed where it ran, and not on a thread of the application.
void running_route::on_ended() {
    const std::shared_ptr<core::route> ended = living();
    if (!ended) return;
    const core::route_snapshot s = ended->snapshot();
    if (const auto in = engine_.lock(); in && s.state != core::route_state::failed)
        in->log().write(core::log_level::info, name(), "", std::string{core::to_text(s.state)} + (s.cause.empty() ? "" : ": " + s.cause));
    {
        std::lock_guard lock{mutex_};
        last_ = s;
        if (!s.abandoned) route_.reset();
    }
    end(s.abandoned);
}

std::shared_ptr<core::route> running_route::living() const {
    std::lock_guard lock{mutex_};
    return route_;
}

core::route_snapshot running_route::snapshot() const {
    const auto now = living();
    if (now) return now->snapshot();
    std::lock_guard lock{mutex_};
    return last_;
}

void running_route::pause() {
    if (const auto now = living()) now->pause();
}

void running_route::resume() {
    if (const auto now = living()) now->resume();
}

void running_route::begin_stop() {
    if (const auto now = living()) now->stop();
}

void running_route::abandon(const std::string& cause) {
    if (const auto now = living()) now->abandon(cause);
}

void running_route::tell_blocked(const std::string& cause) {
    if (const auto now = living()) now->set_blocked(cause);
    const auto in = engine_.lock();
    if (in && !cause.empty()) in->log().write(core::log_level::warning, name(), "", cause);
}

}  // namespace mqb::embedding
