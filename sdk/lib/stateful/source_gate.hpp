// Holds a timeout back while the source is unreachable, or has a backlog in which the missing events may be.
#pragma once

#include <mqb/sdk/middleware.hpp>

#include <algorithm>
#include <utility>

namespace mqb::stateful {

// Times are in milliseconds on the steady clock. Threads: as a middleware.
class source_gate {
public:
    // `input_delay` is how long earlier steps can hold an event back.
    source_gate(mqb_consumer* input, std::int64_t timeout, std::int64_t input_delay)
        : input_(input), quiet_time_(timeout + input_delay), input_delay_(input_delay) {}

    // Whether the timeout may take effect. The route must have taken what the source held at `backlog_time`.
    bool is_open(std::int64_t backlog_time, std::int64_t now) {
        if (now < next_check_) return false;
        if (!is_caught_up(backlog_time)) {
            was_closed_ = true;
            next_check_ = now + check_interval;
        } else if (std::exchange(was_closed_, false)) {
            next_check_ = now + input_delay_;  // the earlier steps were held back too
        }
        return now >= next_check_;
    }

    // When to look at a timeout that is due at `deadline`.
    std::int64_t next_check(std::int64_t deadline) const noexcept { return std::max(deadline, next_check_); }

private:
    static constexpr std::int64_t check_interval = 250;

    bool is_caught_up(std::int64_t time) {
        const std::string request = sdk::join(R"({"time_ms":)", time, R"(,"quiet_ms":)", quiet_time_, "}");
        sdk::outgoing<mqb_control> question;
        question.raw().id = sdk::text_of("source.activity");
        question.raw().request = sdk::text_of(request);
        const auto start = [this](mqb_control* raw) { return input_->table->control(input_, raw); };
        return question.run<source_gate>(start, nullptr, *this) != sdk::status::retry;  // it is never pending
    }

    mqb_consumer* const input_;
    const std::int64_t quiet_time_;
    const std::int64_t input_delay_;
    std::int64_t next_check_ = INT64_MIN;
    bool was_closed_ = false;
};

}  // namespace mqb::stateful
