#include "net/event_loop.hpp"

#include <mqb/sdk/thread.hpp>

#include <future>

namespace mqb::net {

void event_loop::start(callbacks with) {
    if (is_running()) return;
    callbacks_ = std::move(with);
    schedule_tick();
    thread_ = sdk::start_thread([this] { run(); });
}

void event_loop::stop() {
    if (!is_running()) return;
    context_.stop();
    thread_.join();
}

void event_loop::call(const std::function<void()>& work) {
    // Not stored in the future, so that only the caller releases it. ThreadSanitizer cannot see an exception's reference count.
    std::exception_ptr error;
    std::packaged_task<void()> task([&] {
        try {
            work();
        } catch (...) { error = std::current_exception(); }
    });
    std::future<void> done = task.get_future();
    post([task = std::move(task)]() mutable { task(); });
    done.get();
    if (error) std::rethrow_exception(error);
}

void event_loop::run() {
    ::pthread_setname_np(::pthread_self(), "mqb-network");
    while (!context_.stopped()) {
        try {
            context_.run();
        } catch (const std::exception& error) { callbacks_.on_exception(error.what()); }
    }
}

void event_loop::rest_until(clock::time_point time) {
    schedule_tick(time);
    is_resting_ = true;
}

bool event_loop::wake() {
    if (!is_resting_) return false;
    schedule_tick();
    return true;
}

void event_loop::schedule_tick(clock::time_point earliest) {
    is_resting_ = false;
    timer_.expires_at(std::max(earliest, clock::now() + std::chrono::milliseconds(100)));
    timer_.async_wait([this](const error_code& cancelled) {
        if (cancelled) return;
        schedule_tick();
        callbacks_.on_tick(clock::now());
    });
}

}  // namespace mqb::net
