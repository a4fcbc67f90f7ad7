#include "embedding/detail/occupant.hpp"

#include "embedding/detail/engine.hpp"

namespace mqb::embedding {

void occupant::stop() {
    {
        std::lock_guard lock{mutex_};
        if (is_stopped_ || has_ended_) return;
        is_stopped_ = true;
        limit_ = clock::now() + shutdown_timeout_ + grace;
    }
    begin_stop();
    if (const auto in = engine_.lock()) in->look_at_limits();
}

void occupant::join() const {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [this] { return has_ended_; });
}

bool occupant::join_for(std::chrono::milliseconds most) const {
    std::unique_lock lock{mutex_};
    return changed_.wait_for(lock, most, [this] { return has_ended_; });
}

bool occupant::has_ended() const {
    std::lock_guard lock{mutex_};
    return has_ended_;
}

void occupant::let_go() {
    {
        std::lock_guard lock{mutex_};
        is_held_ = false;
    }
    if (const auto in = engine_.lock()) in->forget(*this);
}

occupant::clock::time_point occupant::limit() const {
    std::lock_guard lock{mutex_};
    return has_ended_ ? clock::time_point::max() : limit_;
}

bool occupant::is_held() const {
    std::lock_guard lock{mutex_};
    return is_held_;
}

bool occupant::is_given_up() const {
    std::lock_guard lock{mutex_};
    return is_given_up_;
}

void occupant::give_up() {
    std::string cause;
    {
        std::lock_guard lock{mutex_};
        if (has_ended_) return;
        cause = blocked_.empty() ? "did not stop in time" : blocked_;
    }
    abandon(cause);
    if (const auto in = engine_.lock()) in->log().write(core::log_level::error, name_, "", "abandoned: " + cause);
    end(true);
}

void occupant::set_blocked(const std::string& cause) {
    {
        std::lock_guard lock{mutex_};
        if (has_ended_) return;
        blocked_ = cause;
    }
    tell_blocked(cause);
}

void occupant::end(bool is_left_behind) {
    {
        std::lock_guard lock{mutex_};
        is_given_up_ |= is_left_behind;
        if (has_ended_) return;
        has_ended_ = true;
        changed_.notify_all();
    }
    if (const auto in = engine_.lock()) in->forget(*this);
}

}  // namespace mqb::embedding
