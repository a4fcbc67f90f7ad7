// Acquires and renews the lease of one exclusive route, on a thread of its own.
#pragma once

#include "host/server/services/service.hpp"

#include <atomic>
#include <chrono>

namespace mqb::host {

// HOSTNAME_PID_RANDOM
[[nodiscard]] std::string unique_holder();

// One uninterrupted period in which this host has the lease. Any thread.
class lease_term {
public:
    explicit lease_term(std::chrono::nanoseconds duration) noexcept : duration_(duration) {}

    // A clock that keeps running while the machine is suspended.
    [[nodiscard]] static std::chrono::nanoseconds now() noexcept;
    void extend_from(std::chrono::nanoseconds request_began) noexcept { expires_ = request_began + duration_; }
    void revoke() noexcept { expires_ = std::chrono::nanoseconds::zero(); }
    [[nodiscard]] std::chrono::nanoseconds duration() const noexcept { return duration_; }
    [[nodiscard]] std::chrono::nanoseconds extended_from() const noexcept { return expires_.load() - duration_; }

    // The margins leave time for a graceful stop, and allow for clocks that run at different rates.
    [[nodiscard]] bool allows_start() const noexcept { return remaining() > duration_ / 2; }
    [[nodiscard]] bool requires_stop() const noexcept { return remaining() < duration_ / 3; }
    [[nodiscard]] bool is_over() const noexcept { return remaining() < duration_ / 10; }

private:
    [[nodiscard]] std::chrono::nanoseconds remaining() const noexcept { return expires_.load() - now(); }

    const std::chrono::nanoseconds duration_;
    std::atomic<std::chrono::nanoseconds> expires_{std::chrono::nanoseconds::zero()};
};

// No function blocks, and the thread may outlive the object.
class lease {
public:
    lease(std::shared_ptr<const coordinator> from, std::string name);
    lease(const lease&) = delete;
    lease& operator=(const lease&) = delete;
    ~lease() { release(); }

    struct status {
        std::shared_ptr<const lease_term> term;  // the latest, which may be over; null if there has been none
        std::string cause;                       // why the last request did not give the lease
        bool is_error = false;                   // the coordinator did not say who has it
        bool is_held_elsewhere = false;
        bool has_answered = false;  // the coordinator has granted the lease or named its holder at least once
        bool is_refused = false;    // it has refused this host's login or permissions since its last such answer

        [[nodiscard]] bool is_usable() const noexcept { return has_answered && !is_refused; }
    };
    [[nodiscard]] status current() const;

    // Makes no attempt to acquire the lease for that long. Renewals, and requests until the coordinator's first answer, go on.
    void abstain_for(std::chrono::milliseconds time);
    // Ends the term and hands the lease back, but remains a standby.
    void step_down();

    // Ends the term at once, and lets the thread hand the lease back.
    void release();
    // The same without handing it back, so that no other host starts before it expires.
    void let_expire();
    [[nodiscard]] bool is_released() const;

private:
    struct renewal;
    std::shared_ptr<renewal> renewal_;
};

}  // namespace mqb::host
