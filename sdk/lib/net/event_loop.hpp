// A thread that runs socket I/O and a periodic tick, which replaces a timer for each connection.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <string_view>
#include <thread>

namespace mqb::net {

namespace asio = boost::asio;
using boost::system::error_code;
using clock = std::chrono::steady_clock;

// A peer must transfer at least 16 KiB/s, or it could hold memory for as long as it likes.
constexpr std::chrono::microseconds time_allowed_for(std::size_t bytes) noexcept { return std::chrono::microseconds(61 * bytes); }

// Threads: post and call from any; start and stop one at a time, and not on the loop.
class event_loop {
public:
    struct callbacks {
        std::function<void(clock::time_point)> on_tick;  // every 100 ms, unless it calls rest_until
        std::function<void(std::string_view)> on_exception;
    };

    event_loop() = default;
    event_loop(const event_loop&) = delete;
    event_loop& operator=(const event_loop&) = delete;
    ~event_loop() { stop(); }

    // Does nothing if the loop is running.
    void start(callbacks with);
    // Handlers that have not run are destroyed with the loop.
    void stop();
    bool is_running() const noexcept { return thread_.joinable(); }

    asio::io_context& context() noexcept { return context_; }
    template <class Work>
    void post(Work&& work) {
        asio::post(context_, std::forward<Work>(work));
    }
    // Runs `work` on the running loop, waits for it and rethrows its exception. Not for use on the loop.
    void call(const std::function<void()>& work);

    // Inside on_tick: postpones the next tick to this time. The caller must then call `wake` for anything that needs one earlier.
    void rest_until(clock::time_point time);
    // On the loop: resumes the ticks. Returns whether they were postponed.
    bool wake();

private:
    void run();
    void schedule_tick(clock::time_point earliest = {});

    asio::io_context context_{1};
    asio::steady_timer timer_{context_};
    callbacks callbacks_;
    bool is_resting_ = false;
    std::thread thread_;
};

}  // namespace mqb::net
