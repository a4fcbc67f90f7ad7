// errand: several calls of the model one after the other, written as a coroutine. It runs where completions run, in the turn of its route,
// and needs no executor: what answers at once costs no mail.
#pragma once

#include "core/call.hpp"
#include "core/timers.hpp"

#include <coroutine>
#include <exception>
#include <functional>
#include <utility>

namespace mqb::core {

// Begins when it is called and ends with a status. It is either awaited by another one or started, once.
class [[nodiscard]] errand {
public:
    struct promise_type;
    using handle = std::coroutine_handle<promise_type>;
    struct ending : std::suspend_always {
        void await_suspend(handle self) const noexcept { go_on(self.promise()); }
    };
    struct promise_type {
        promise_type() = default;  // an aggregate would be made of the arguments of the coroutine
        errand get_return_object() noexcept { return errand{handle::from_promise(*this)}; }
        std::suspend_never initial_suspend() const noexcept { return {}; }
        ending final_suspend() const noexcept { return {}; }
        void return_value(status value) noexcept { answer = value; }
        void unhandled_exception() const noexcept { std::terminate(); }  // as in every completion

        status answer = status::pending;
        std::function<void(status)> then;
    };

    errand(errand&& other) noexcept : frame_(std::exchange(other.frame_, {})) {}
    ~errand() {
        if (frame_) frame_.destroy();
    }

    // As every start: the answer, or pending, and then `then` gets it.
    status start(std::function<void(status)> then) && {
        if (has_ended()) return await_resume();
        const handle frame = std::exchange(frame_, {});
        frame.promise().then = [frame, then = std::move(then)](status answer) { frame.destroy(), then(answer); };
        return status::pending;
    }
    status start_for(call& c) && {
        return std::move(*this).start([&c](status answer) { c.done(c, answer); });
    }
    [[nodiscard]] bool has_ended() const noexcept { return frame_.done(); }

    bool await_ready() const noexcept { return has_ended(); }
    void await_suspend(std::coroutine_handle<> outer) const {
        frame_.promise().then = [outer](status) { outer.resume(); };
    }
    status await_resume() const noexcept { return frame_.promise().answer; }

private:
    explicit errand(handle frame) noexcept : frame_(frame) {}
    // May end the frame, so nothing of it may be put there: Clang before 17 does that to what it inlines.
    [[gnu::noinline]] static void go_on(promise_type& of) noexcept {
        if (const auto then = std::move(of.then)) then(of.answer);
    }

    handle frame_;
};

// The way from a cancel to whatever an errand waits for.
struct cancellation {
    bool is_requested = false;
    std::function<void()> ends_wait;

    void request() { is_requested = true, interrupt(); }
    // Ends the present wait alone.
    void interrupt() const {
        if (ends_wait) ends_wait();
    }
};

// Something that ends later, for one errand at a time.
class awaited_end {
public:
    struct awaiter {
        awaited_end& of;
        cancellation* by;
        bool await_ready() const noexcept { return of.came_ != status::pending; }
        void await_suspend(std::coroutine_handle<> who) const {
            of.waiting_ = who;
            if (by && by->is_requested) by->interrupt();
        }
        status await_resume() const noexcept {
            if (by) by->ends_wait = nullptr;
            return of.came_;
        }
    };

protected:
    void end(status answer) noexcept {
        came_ = answer;
        if (waiting_) std::exchange(waiting_, {}).resume();
    }
    status came_ = status::ok;

private:
    std::coroutine_handle<> waiting_;
};

// A call of an errand: `c.started(to.send(c))`, then, at once or after others, `co_await c.ended(to, by)`.
template <class Call>
struct errand_call : Call, awaited_end {
    errand_call() {
        this->done = [](call& c, status came) noexcept { static_cast<errand_call&>(c).end(came); };
    }
    errand_call& started(status with) noexcept { return came_ = with, *this; }
    [[nodiscard]] awaiter ended() noexcept { return {*this, nullptr}; }
    [[nodiscard]] awaiter ended(auto& callee, cancellation& by) {
        by.ends_wait = [this, &callee] { callee.cancel(*this); };
        return {*this, &by};
    }
};

// Lets an errand wait for a time of the steady clock, or until it is rung.
class alarm_clock : timer, awaited_end {
public:
    explicit alarm_clock(timers& clock) : clock_(clock) {
        deliver = [](mail& m) noexcept { static_cast<alarm_clock&>(m).end(status::ok); };
    }
    [[nodiscard]] awaiter until(std::uint64_t steady_ns, cancellation* by = nullptr) {
        came_ = status::pending;
        clock_.wait_until(steady_ns, *this);
        if (by) by->ends_wait = [this] { ring(); };
        return {*this, by};
    }
    [[nodiscard]] awaiter after(std::uint64_t ns, cancellation* by = nullptr) { return until(later(clock_.now_steady(), ns), by); }
    // Who waits goes on by mail, never in here.
    void ring() {
        if (came_ == status::pending) clock_.cancel(*this);
    }

private:
    timers& clock_;
};

}  // namespace mqb::core
