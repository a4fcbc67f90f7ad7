#include "core/limits/limit_meter.hpp"

#include <algorithm>
#include <cmath>
#include <ctime>
#include <functional>
#include <numeric>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::uint64_t meter_second_ns = 1'000'000'000;

template <clockid_t Clock>
std::uint64_t read_meter_clock() noexcept {
    timespec now{};
    ::clock_gettime(Clock, &now);
    return static_cast<std::uint64_t>(now.tv_sec) * meter_second_ns + static_cast<std::uint64_t>(now.tv_nsec);
}

// A limiter waits only for what the other parts leave of each interval, so it sets the rate even with a small share.
void put_limiter_first(std::vector<limiting_part>& ranking) {
    const auto limiter = std::ranges::find(ranking, "limiter", &limiting_part::type);
    if (limiter != ranking.end() && ranking.front().kind != "input") std::rotate(ranking.begin(), limiter, limiter + 1);
}

}  // namespace

meter_clocks meter_clocks::of_system() noexcept { return {read_meter_clock<CLOCK_MONOTONIC_COARSE>, read_meter_clock<CLOCK_MONOTONIC>}; }

limit_meter::limit_meter(std::vector<limiting_part> parts, std::size_t input_parts, meter_clocks clocks)
    : parts_(std::move(parts)), input_parts_(input_parts), clocks_(clocks), costs_(parts_.size()), route_(parts_.size()),
      last_sent_(output_part()), sampled_at_(clocks.coarse_ns()), weights_(parts_.size()) {
    for (one_second& second : seconds_) second.parts.resize(parts_.size());
}

limit_meter::activity& limit_meter::add_worker() {
    const std::lock_guard lock{mutex_};
    return workers_.emplace_back(parts_.size());
}

void limit_meter::set_wait(route_wait wait) noexcept {
    tick();
    wait_.store(wait, std::memory_order_relaxed);
    if (wait == route_wait::output || wait == route_wait::settlement) decide_overlap(owner::output);
}

void limit_meter::on_source_delivery() noexcept {
    constexpr std::uint64_t min_wait_ns = 1'000'000;  // below it, the two events may just have shared a wake-up
    if (send_completed_at_ < source_wait_began_ + min_wait_ns) return;
    const std::uint64_t before_completion = send_completed_at_ - source_wait_began_;
    const std::uint64_t after_completion = clocks_.precise_ns() - send_completed_at_;
    if (after_completion < before_completion / 8) decide_overlap(owner::output);
}

void limit_meter::assign_overlap(owner side) noexcept {
    const std::lock_guard lock{mutex_};
    has_overlap_ = false;
    for (one_second& second : seconds_) {
        for (part_time& time : second.parts) {
            if (side == owner::input) time.ns += time.correction_ns;
            time.correction_ns = 0;
        }
    }
}

void limit_meter::sample(std::uint64_t now) noexcept {
    const std::lock_guard lock{mutex_};
    if (now <= sampled_at_) return;
    std::uint64_t from = now - std::min<std::uint64_t>(now - sampled_at_, seconds_.size() * meter_second_ns);
    while (from < now) {
        const std::uint64_t number = from / meter_second_ns;
        const std::uint64_t until = std::min(now, (number + 1) * meter_second_ns);
        one_second& second = seconds_[number % seconds_.size()];
        if (std::exchange(second.number, number) != number) {
            std::ranges::fill(second.parts, part_time{});
            second.measured_ns = 0;
        }
        charge(second, static_cast<double>(until - from));
        from = until;
    }
    sampled_at_ = now;  // last, so that other threads wait here before they change their state
}

void limit_meter::charge(one_second& into, double ns) noexcept {
    const route_wait wait = wait_;
    if (wait == route_wait::resumption) return;
    into.measured_ns += ns;
    const std::size_t running = route_.running;
    if (running != no_part && running >= input_parts_) {
        into.parts[running].ns += ns;
        return;
    }
    const std::size_t reader = running != no_part ? running : busy_input_part(wait);
    const double total_weight = weigh_output_side(wait);
    if (total_weight == 0) {
        if (reader != no_part) into.parts[reader].ns += ns;
        return;
    }
    for (std::size_t part = 0; part < parts_.size(); ++part) {
        const double share_ns = ns * weights_[part] / total_weight;
        into.parts[part].ns += share_ns;
        if (reader != no_part) into.parts[part].correction_ns -= share_ns;
    }
    if (reader == no_part) return;
    into.parts[reader].correction_ns += ns;
    has_overlap_ = true;
}

// Each step waits for the one before it, so the first with an open receive holds up the rest.
std::size_t limit_meter::busy_input_part(route_wait wait) const noexcept {
    if (wait == route_wait::output || wait == route_wait::settlement) return no_part;
    for (std::size_t part = 0; part < input_parts_; ++part)
        if (route_.open[part] != 0) return part;
    return wait == route_wait::nothing ? no_part : 0;
}

// Fills weights_ and returns their sum.
double limit_meter::weigh_output_side(route_wait wait) noexcept {
    std::ranges::fill(weights_, 0);
    if (wait == route_wait::settlement) return weights_[settling_] = 1;
    if (workers_.empty()) weigh_sends(route_);
    for (const activity& worker : workers_) {
        if (const std::size_t running = worker.running; running != no_part)
            weights_[running] += 1;
        else
            weigh_sends(worker);
    }
    // A worker that waits for an idle output is waiting for its turn behind a slower worker.
    if (route_.open[output_part()] == 0) weights_[output_part()] = 0;
    const double total = std::accumulate(weights_.begin(), weights_.end(), 0.0);
    const bool awaits_retry = total == 0 && (wait == route_wait::output || wait == route_wait::both);
    if (awaits_retry) return weights_[last_sent_] = 1;
    return total;
}

// Divides a weight of 1 by where the open sends are. A buffer's sends all wait for its one merged send.
void limit_meter::weigh_sends(const activity& calls) noexcept {
    std::size_t outer = no_part;
    double outer_sends = 0;
    double weight = 1;
    for (std::size_t part = input_parts_; part < parts_.size(); ++part) {
        const double sends = calls.open[part];
        if (sends == 0) continue;
        if (sends < outer_sends && parts_[outer].type != "buffer") {
            const double held = weight * (1 - sends / outer_sends);
            weights_[outer] += held;
            weight -= held;
        }
        outer = part;
        outer_sends = sends;
    }
    if (outer != no_part) weights_[outer] += weight;
}

std::vector<double> limit_meter::recent_times() {
    tick();
    std::vector<double> times(parts_.size());
    const std::lock_guard lock{mutex_};
    const bool is_output_idle = wait_ == route_wait::input;
    double measured_ns = 0;
    for (const one_second& second : seconds_) {
        measured_ns += second.measured_ns;
        for (std::size_t part = 0; part < times.size(); ++part)
            times[part] += second.parts[part].ns + (is_output_idle ? second.parts[part].correction_ns : 0);
    }
    if (measured_ns < 2 * meter_second_ns) times.clear();
    return times;
}

void limit_meter::divide_fused(std::vector<double>& times) const {
    const auto is_fused_with_next = [this](std::size_t part) -> bool { return costs_[part < input_parts_ ? part : part + 1].is_fused; };
    for (std::size_t first = 1; first < output_part();) {
        std::vector<double> means{costs_[first].mean_ns()};
        double group_ns = times[first];
        for (std::size_t part = first; is_fused_with_next(part); ++part) {
            means.push_back(costs_[part + 1].mean_ns());
            group_ns += times[part + 1];
        }
        const double sum = std::accumulate(means.begin(), means.end(), 0.0);
        for (const double mean : means) times[first++] = group_ns * mean / sum;
    }
}

std::vector<limiting_part> limit_meter::recent() {
    constexpr long min_percent = 5;
    std::vector<double> times = recent_times();
    const double total = std::accumulate(times.begin(), times.end(), 0.0);
    if (total < 1) return {};
    divide_fused(times);
    const double longest = std::ranges::max(times);
    std::vector<limiting_part> ranking;
    for (std::size_t part = 0; part < times.size(); ++part) {
        const long percent = std::lround(100 * times[part] / total);
        if (percent >= min_percent || times[part] == longest) ranking.emplace_back(parts_[part]).percent = static_cast<unsigned>(percent);
    }
    std::ranges::sort(ranking, std::greater{}, &limiting_part::percent);
    put_limiter_first(ranking);
    return ranking;
}

}  // namespace mqb::core
