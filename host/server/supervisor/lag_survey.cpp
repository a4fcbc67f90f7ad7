#include "host/server/supervisor/lag_survey.hpp"

#include "host/server/timers.hpp"

#include <boost/asio/post.hpp>

#include <utility>

namespace mqb::host {

struct lag_survey::round {
    boost::asio::steady_timer limit;
    std::size_t unanswered = 1;  // one more than the routes, until all have been asked
    bool is_closed = false;
};

void lag_survey::ask(std::function<void()> then) {
    waiters_.push_back(std::move(then));
    if (waiters_.size() > 1) return;
    const auto current = std::make_shared<round>(round{boost::asio::steady_timer{control_}});
    const auto on_answer = [this, current] {
        boost::asio::post(control_, [this, current] {
            if (--current->unanswered == 0) close(*current);
        });
    };
    call_after(current->limit, std::chrono::milliseconds{200}, [this, current] { close(*current); });
    for (const auto& route : routes_) {
        if (!route->run.is_active()) continue;
        ++current->unanswered;
        route->run.handle->ask_lag(on_answer);
    }
    on_answer();
}

void lag_survey::close(round& finished) {
    finished.limit.cancel();
    if (std::exchange(finished.is_closed, true)) return;
    for (const auto& waiter : std::exchange(waiters_, {})) waiter();
}

}  // namespace mqb::host
