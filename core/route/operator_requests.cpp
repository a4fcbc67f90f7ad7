#include "core/route/operator_requests.hpp"

#include <utility>

namespace mqb::core {

operator_requests::operator_requests(mailbox& box, const route_shutdown& shutdown) : box_(box), shutdown_(shutdown) {
    wake_up_.deliver = [](mail& delivered) noexcept { static_cast<wake_up&>(delivered).is_posted = false; };
    lag_call_.owner = this;
    lag_call_.done = [](call& ended, status answer) noexcept { static_cast<input_call&>(ended).owner->on_lag(answer); };
    control_call_.owner = this;
    control_call_.done = [](call& ended, status answer) noexcept { static_cast<input_call&>(ended).owner->on_control(answer); };
}

void operator_requests::wake() {
    if (!wake_up_.is_posted.exchange(true)) box_.put(wake_up_);
}

void operator_requests::stop() {
    wants_stop_ = true;
    wake();
}

void operator_requests::set_paused(bool is_paused) {
    has_operator_paused_ = is_paused;
    wants_pause_ = is_paused;
    wake();
}

void operator_requests::open() {
    const std::lock_guard lock{mutex_};
    is_open_ = true;
}

void operator_requests::open_for_lag() {
    const std::lock_guard lock{mutex_};
    is_open_for_lag_ = true;
}

void operator_requests::close_for_lag() {
    {
        const std::lock_guard lock{mutex_};
        if (!std::exchange(is_open_for_lag_, false)) return;
    }
    is_lag_due_ = false;
    complete_lag(std::nullopt);
}

void operator_requests::close() {
    complete_lag(std::nullopt);
    complete_control({});
}

std::optional<source_lag> operator_requests::lag() const {
    const std::lock_guard lock{mutex_};
    return lag_;
}

void operator_requests::ask_lag(std::function<void()> done) {
    {
        const std::lock_guard lock{mutex_};
        lag_.reset();
        if (is_open_ || is_open_for_lag_) lag_requesters_.push_back(std::exchange(done, nullptr));
    }
    if (done) return done();
    is_lag_due_ = true;
    wake();
}

void operator_requests::start_lag(consumer& input) {
    if (is_lag_pending_) return;
    lag_call_.id = "lag";
    lag_call_.request = is_open_for_lag_ && !is_open_ ? R"({"early":true})" : "{}";  // only this thread writes them
    lag_call_.answer.clear();
    lag_call_.texts.clear();
    is_lag_pending_ = true;
    const status answer = input.control(lag_call_);
    if (answer != status::pending) on_lag(answer);
}

void operator_requests::on_lag(status answer) {
    is_lag_pending_ = false;
    complete_lag(answer == status::ok ? lag_of(lag_call_.answer) : std::nullopt);
}

void operator_requests::complete_lag(std::optional<source_lag> lag) {
    std::vector<std::function<void()>> requesters;
    {
        const std::lock_guard lock{mutex_};
        lag_ = lag;
        requesters.swap(lag_requesters_);
        if (shutdown_.is_stopping()) is_open_ = is_open_for_lag_ = false;
    }
    for (const auto& done : requesters) done();
}

void operator_requests::control_input(std::string name, std::string request, control_callback done) {
    {
        const std::lock_guard lock{mutex_};
        if (is_open_ && !control_requester_) {
            control_call_.id = std::move(name);
            control_call_.request = std::move(request);
            control_requester_ = std::exchange(done, nullptr);
        }
    }
    if (done) return done({});
    is_control_due_ = true;
    wake();
}

void operator_requests::start_control(consumer& input) {
    control_call_.answer.clear();
    control_call_.texts.clear();
    const status answer = control_call_.id == skip_control && skip_handler_ ? skip_handler_(control_call_) : input.control(control_call_);
    if (answer != status::pending) on_control(answer);
}

void operator_requests::on_control(status answer) {
    complete_control({answer, answer == status::ok ? control_call_.answer : std::string{control_call_.texts.best(whole_call)}});
}

void operator_requests::complete_control(const control_outcome& outcome) {
    std::unique_lock lock{mutex_};
    const control_callback requester = std::exchange(control_requester_, nullptr);
    lock.unlock();
    if (requester) requester(outcome);
}

}  // namespace mqb::core
