#include "embedding/deployment.hpp"

#include "embedding/detail/engine.hpp"
#include "embedding/detail/running_route.hpp"

#include <stdexcept>
#include <utility>

namespace mqb::embedding {

deployment::deployment(std::shared_ptr<running_route> what) noexcept : what_(std::move(what)) {}
deployment::deployment(deployment&&) noexcept = default;

deployment& deployment::operator=(deployment&& other) noexcept {
    if (this != &other) {
        end();
        what_ = std::move(other.what_);
    }
    return *this;
}

deployment::~deployment() { end(); }

void deployment::end() noexcept {
    if (!what_) return;
    what_->stop();
    what_->join();
    what_->let_go();
    what_.reset();
}

running_route& deployment::held() const {
    if (!what_) throw std::logic_error("this deployment holds no route: it was moved or detached");
    return *what_;
}

const std::string& deployment::name() const { return held().name(); }
const std::string& deployment::awaited_channel() const { return held().channels().awaited; }
void deployment::stop() { held().stop(); }
void deployment::pause() { held().pause(); }
void deployment::resume() { held().resume(); }

core::route_snapshot deployment::join() {
    held().join();
    return held().snapshot();
}

std::optional<core::route_snapshot> deployment::join_for(std::chrono::milliseconds most) {
    if (!held().join_for(most)) return std::nullopt;
    return held().snapshot();
}

core::route_snapshot deployment::snapshot() const { return held().snapshot(); }
bool deployment::has_ended() const { return held().has_ended(); }

void deployment::detach() {
    held().let_go();
    what_.reset();
}

}  // namespace mqb::embedding
