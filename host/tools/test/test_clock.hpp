// test_clock: one time for a route and its workers, which passes only when it is told to.
#pragma once

#include "core/timers.hpp"
#include "core/wall_time.hpp"

#include <algorithm>
#include <atomic>
#include <optional>

namespace mqb::host {

// Read by any thread; all else on the one that runs the route.
class test_clock {
public:
    static constexpr std::uint64_t start_ns = 1'767'225'600'000'000'000;  // 2026-01-01T00:00:00Z, where the steady clock starts
    [[nodiscard]] static std::uint64_t ns_at(std::uint64_t ms) noexcept { return start_ns + ms * 1'000'000; }

    // If a start is given, expressions and templates read this clock too.
    explicit test_clock(std::optional<std::uint64_t> wall_start_ns) : wall_start_ns_(wall_start_ns) { move_to(start_ns); }
    ~test_clock() { core::simulated_wall_time_ns = 0; }

    [[nodiscard]] std::unique_ptr<core::timers> timers_for(core::mailbox& box) { return std::make_unique<hand>(*this, box); }
    [[nodiscard]] std::uint64_t elapsed_ms() const noexcept { return (now_ - start_ns) / 1'000'000; }
    void skip(std::uint64_t ms) noexcept { move_to(now_ + ms * 1'000'000); }
    // Goes to the next timer and lets it end. False: there is none until `latest_ns`.
    bool advance(std::uint64_t latest_ns) {
        if (waiting_.empty() || waiting_.begin()->first > latest_ns) return false;
        move_to(std::max(now_.load(), waiting_.begin()->first));
        return end(waiting_.begin()), true;
    }

private:
    using timer_map = std::multimap<std::uint64_t, std::pair<core::mailbox*, core::timer*>>;
    struct hand final : core::timers {
        hand(test_clock& clock, core::mailbox& to) : of(clock), box(to) {}
        std::uint64_t now_steady() const noexcept override { return of.now_; }
        std::uint64_t now_wall() const noexcept override { return of.wall_ns(); }
        void wait_until(std::uint64_t ns, core::timer& t) override {
            t.was_cancelled = false, of.waiting_.emplace(ns, std::pair{&box, &t});
        }
        void cancel(core::timer& t) override {
            const auto at = std::ranges::find_if(of.waiting_, [&](const auto& one) { return one.second.second == &t; });
            if (at != of.waiting_.end()) t.was_cancelled = true, of.end(at);
        }
        test_clock& of;
        core::mailbox& box;
    };
    void end(timer_map::iterator one) {
        const auto [box, timer] = waiting_.extract(one).mapped();
        box->put(*timer);
    }

    [[nodiscard]] std::uint64_t wall_ns() const noexcept { return wall_start_ns_.value_or(start_ns) + (now_ - start_ns); }
    void move_to(std::uint64_t steady_ns) noexcept {
        now_ = steady_ns;
        core::simulated_wall_time_ns = wall_start_ns_ ? wall_ns() : 0;
    }

    const std::optional<std::uint64_t> wall_start_ns_;
    std::atomic<std::uint64_t> now_ = start_ns;
    timer_map waiting_;
};

}  // namespace mqb::host
