// Finds the part of a route that limits its rate, by sampling what the route is computing or waiting for.
#pragma once

#include "core/limits/limiting_part.hpp"
#include "core/limits/step_cost.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <mutex>
#include <vector>

namespace mqb::core {

// What a route waits for while it has nothing to do.
enum class route_wait : std::uint8_t { nothing, input, output, both, settlement, resumption };

struct meter_clocks {
    std::uint64_t (*coarse_ns)() noexcept;
    std::uint64_t (*precise_ns)() noexcept;
    [[nodiscard]] static meter_clocks of_system() noexcept;
};

// Parts are numbered in the order in which a message passes them: the input, its steps, the output's steps, the output.
//
// There is no sampling thread or timer. `tick` precedes each change of state, and if the coarse clock has advanced, it charges the
// elapsed time to the state that is about to end.
//
// Time in which both sides are busy is an overlap. It belongs to the output side if the batch then has to wait for that side, or if the
// source delivers just after a send has completed, which shows that it was waiting for acknowledgements. Otherwise it is the input side's.
//
// Threads: `tick`, `on_send`, `cost_of`, `is_source_silent` and `recent` from any; everything else from the route.
class limit_meter {
public:
    static constexpr std::size_t no_part = SIZE_MAX;

    // The calls of one coroutine, which is the only writer.
    struct activity {
        explicit activity(std::size_t parts) : open(parts) {}
        std::vector<std::atomic<std::uint32_t>> open;  // receives or sends that have not completed, by part
        std::atomic<std::size_t> running{no_part};     // the part whose function is executing
        std::size_t last_settled = no_part;            // how far the latest settlement was passed on
    };

    // The first `input_parts` of `parts` are the input side.
    limit_meter(std::vector<limiting_part> parts, std::size_t input_parts, meter_clocks clocks = meter_clocks::of_system());

    [[nodiscard]] activity& of_route() noexcept { return route_; }
    [[nodiscard]] activity& add_worker();
    [[nodiscard]] std::size_t output_part() const noexcept { return parts_.size() - 1; }
    [[nodiscard]] step_cost& cost_of(std::size_t part) noexcept { return costs_[part]; }

    void tick() noexcept {
        if (const std::uint64_t now = clocks_.coarse_ns(); now != sampled_at_.load(std::memory_order_relaxed)) sample(now);
    }
    // Nothing is charged before the first call.
    void set_wait(route_wait wait) noexcept;
    void on_next_batch() noexcept { decide_overlap(owner::input); }
    void on_source_wait() noexcept { source_wait_began_ = clocks_.precise_ns(); }
    void on_source_delivery() noexcept;
    void on_source_batch() noexcept { last_batch_at_.store(sampled_at_.load(std::memory_order_relaxed), std::memory_order_relaxed); }
    void on_send(std::size_t part) noexcept { last_sent_.store(part, std::memory_order_relaxed); }
    void on_send_completed() noexcept {
        if (has_overlap_.load(std::memory_order_relaxed)) send_completed_at_ = clocks_.precise_ns();
    }
    void on_settlement_held(std::size_t part) noexcept { settling_.store(part, std::memory_order_relaxed); }

    // The parts that took at least 5% of the last ten seconds, beginning with the limit. Empty until two seconds have been measured.
    [[nodiscard]] std::vector<limiting_part> recent();
    // The source has delivered nothing for two seconds.
    [[nodiscard]] bool is_source_silent() const noexcept { return last_batch_at_ + 2'000'000'000 <= clocks_.coarse_ns(); }

private:
    enum class owner : bool { input, output };
    struct part_time {
        double ns = 0;             // with the undecided overlap charged to the output side
        double correction_ns = 0;  // moves that overlap to the input side
    };
    struct one_second {
        std::uint64_t number = 0;
        double measured_ns = 0;  // includes time that belongs to no part, such as waiting for a thread
        std::vector<part_time> parts;
    };

    void sample(std::uint64_t now) noexcept;
    void charge(one_second& into, double ns) noexcept;
    [[nodiscard]] std::size_t busy_input_part(route_wait wait) const noexcept;
    [[nodiscard]] double weigh_output_side(route_wait wait) noexcept;
    void weigh_sends(const activity& calls) noexcept;
    void decide_overlap(owner side) noexcept {
        if (has_overlap_.load(std::memory_order_relaxed)) assign_overlap(side);
    }
    void assign_overlap(owner side) noexcept;
    // By part. Empty if too little has been measured.
    [[nodiscard]] std::vector<double> recent_times();
    void divide_fused(std::vector<double>& times) const;

    const std::vector<limiting_part> parts_;
    const std::size_t input_parts_;
    const meter_clocks clocks_;
    std::vector<step_cost> costs_;
    activity route_;
    std::atomic<route_wait> wait_{route_wait::resumption};
    std::atomic<std::size_t> last_sent_, settling_{0};
    std::atomic<std::uint64_t> last_batch_at_{0};
    std::uint64_t source_wait_began_ = 0, send_completed_at_ = 0;

    std::mutex mutex_;  // guards what follows; the atomics are also read without it
    std::atomic<std::uint64_t> sampled_at_;
    std::atomic<bool> has_overlap_{false};
    std::deque<activity> workers_;
    std::array<one_second, 10> seconds_;
    std::vector<double> weights_;  // of the present sample, by part
};

}  // namespace mqb::core
