// endpoint: what consumers and publishers of a broker have in common: one thread that owns the connection and waits for it and for the
// host at once. So heartbeats, confirmations and rebalances are served whatever the route does. docs/extend/writing-a-broker-plugin.md.
#pragma once

#include <mqb/sdk/activity.hpp>
#include <mqb/sdk/broker/doorbell.hpp>
#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/thread.hpp>
#include <mqb/sdk/timer.hpp>

#include <poll.h>
#include <algorithm>
#include <functional>
#include <memory>

namespace mqb::sdk::broker {

using clock = std::chrono::steady_clock;

// An object of a C library with the function that ends it: owned<FILE, fclose>.
template <auto Destroy>
struct destroy_with {
    void operator()(auto* one) const noexcept { Destroy(one); }
};
template <class Object, auto Destroy>
using owned = std::unique_ptr<Object, destroy_with<Destroy>>;

// What is done now and then: true at most once in each period.
class pace {
public:
    bool is_due(clock::duration period) noexcept { return clock::now() - last_ >= period && (restart(), true); }
    void restart() noexcept { last_ = clock::now(); }
    clock::time_point due_at(clock::duration period) const noexcept { return last_ + period; }

private:
    clock::time_point last_ = clock::now();
};

// A call of the host that may run on the caller's thread. Each also runs watched(); none runs open(), serve() or close().
enum class inline_call : std::uint8_t {
    send,     // publish() and flush()
    settle,   // record() or give_back(), and flush(); never reply()
    receive,  // take(), outside a drain
};

// Base: sdk::consumer or sdk::publisher. States: closed -> open -> closed …; whatever a virtual function throws closes it, and is the answer
// of every call until the host connects again. Threads: the virtual functions run on the one thread, so their members need no lock.
// With can_run_inline(), some also run on the host's threads, but never two at once.
template <class Base>
class endpoint : public Base {
public:
    using Base::Base;
    virtual ~endpoint() = default;

    status connect(connect_call& call) {
        if (!thread_.joinable()) bell_.emplace(), thread_ = start_thread([this] { run(); });
        {
            std::lock_guard lock(mutex_);
            connecting_ = call.later();
        }
        post([this] { reopen(); });
        return status::pending;
    }
    void cancel(std::uint64_t id) {
        std::unique_lock lock(mutex_);
        if (connecting_ && connecting_.id() == id) {
            auto call = std::move(connecting_);
            lock.unlock();
            return call.complete(status::cancelled);  // open() goes on, for the next one
        }
        if (!is_started_) return;
        const bool sets_alarm = !std::exchange(has_alarm_, true);
        if (cancels_++ == 0) cancelled_at_ = clock::now();
        lock.unlock();
        if (sets_alarm) set_alarm();
        post([this, id] {
            --cancels_;
            abandon(id);
        });
    }
    status control(control_call& call) {
        if (call.name() != "permissions") return status::unsupported;
        return hand_over(call, [this](operation<control_call>& taken) {
            if (!closed_) guarded([this] { try_permissions(); });
            if (!closed_ && !created_json_.empty()) taken->answer(join(R"({"created":[)", created_json_, "]}"));
            closed_ ? taken.complete(status::rejected, closed_->what()) : taken.complete(status::done);
        });
    }

protected:
    // Connects, once. May block for a bounded time. bad_config stops the route, unless it has been open before: a broker that restarts
    // refuses for a moment what it will take again.
    virtual void open() = 0;
    // Frees the connection, also one that is half open or not at all. Of the host only the log may be used.
    virtual void close() noexcept = 0;
    // Does what the connection needs now, without waiting. Called when watched() is ready, after calls of the host, and each tick.
    virtual void serve() = 0;
    virtual pollfd watched() = 0;
    // When an idle endpoint needs its next serve(), unless watched() or a call of the host comes first. A time that has passed keeps the
    // ticks. Idle means that the host has made no call for a tick, and that no send is open or a receive waits outside a drain.
    virtual clock::time_point next_idle_turn() noexcept { return {}; }
    // [any] The thread has not seen a cancel for half a second: break the connection that it blocks on.
    virtual void interrupt() noexcept {}
    // Whether a small call may now run on the route's thread, which saves waking this one. Asked only while the connection is open.
    // Return true only if its functions cannot wait, even on a stalled socket. No serve() follows them unless they call hurry().
    virtual bool can_run_inline(inline_call /*call*/) noexcept { return false; }
    // For `check --connect`, behind open(): throws what the first message would be refused for. Moves none.
    virtual void try_permissions() {}
    // Names something that open() has created on the server, such as "the queue 'orders'", for the log and for `check --connect`.
    void report_created(std::string_view description) {
        this->host().info("created ", description);
        if (constexpr std::size_t max_size = 16 << 10; created_json_.size() > max_size) return;
        if (!created_json_.empty()) created_json_ += ',';
        append_json_text(created_json_, description);
    }

    // The first thing in the destructor of the author's class: ends the thread, behind close().
    void stop() noexcept {
        if (!thread_.joinable()) return;
        is_stopping_ = true;
        bell_->ring();
        thread_.join();
    }
    bool is_stopping() const noexcept { return is_stopping_; }
    // The next serve() comes at once, or within so long: there is more than the descriptor shows.
    void hurry(std::chrono::milliseconds within = {}) noexcept { wait_ = std::min(wait_, within); }

    static constexpr std::chrono::milliseconds tick{100};

    // ---- for broker::consumer and broker::publisher ----
    // Larger batches are worth a hand-off, because the two threads then work in parallel.
    static constexpr std::size_t max_inline_messages = 16, max_inline_bytes = 64 << 10;
    virtual void turn() = 0;
    // Returns false while an open operation needs the ticks. May free buffers otherwise.
    virtual bool try_idling() noexcept { return true; }
    virtual void abandon(std::uint64_t id) = 0;
    virtual void fail_all(const failure& why) noexcept = 0;
    // Null: it is open.
    const failure* why_closed() const noexcept { return closed_ ? &*closed_ : nullptr; }
    // [any] Jobs run in their order, so that a cancel never meets a later operation of the same id.
    void post(std::function<void()> job) {
        {
            std::lock_guard lock(mutex_);
            is_started_ = true;
            jobs_.push_back(std::move(job));
            if (jobs_.size() > 1) return;
        }
        bell_->ring();
    }
    // Hands the end of a call to `take(operation<Call>&)` on the thread.
    template <class Call, class Take>
    status hand_over(Call& call, Take take) {
        if (!thread_.joinable()) return call.fail(status::disconnected, "the endpoint is not connected");
        post([take, taken = std::make_shared<operation<Call>>(call.later())] { take(*taken); });
        return status::pending;
    }
    // Runs `work` on the caller's thread if the endpoint's thread is idle and no job is queued. Never waits for that thread.
    // `work` must complete no operation. If it throws, the endpoint's thread closes the connection before it runs any later job.
    void try_inline(inline_call call, const auto& work) {
        if (std::this_thread::get_id() == thread_.get_id()) return;  // inside a completion
        std::unique_lock state(state_mutex_, std::try_to_lock);
        if (!state || closed_ || has_jobs() || !can_run_inline(call)) return;
        was_called_ = true;
        try {
            work();
            if (!is_poll_outdated()) return;
        } catch (const std::exception&) {
            return post([error = std::current_exception()] { std::rethrow_exception(error); });
        }
        state.unlock();
        bell_->ring();
    }
    void guarded(const auto& work) noexcept {
        try {
            return work();
        } catch (const failure& thrown) { closed_ = thrown; } catch (const std::exception& thrown) {
            closed_ = disconnected(thrown.what());
        }
        if (closed_->answer != status::bad_config) closed_->answer = status::disconnected;
        fail_all(*closed_);
        close();
    }

private:
    bool has_jobs() {
        const std::lock_guard lock(mutex_);
        return !jobs_.empty();
    }
    bool is_poll_outdated() {
        const pollfd wanted = watched();
        if (wanted.fd >= 0 && (wanted.fd != polled_.fd || (wanted.events & ~polled_.events) != 0)) return true;
        return clock::now() + std::min(wait_, tick) < poll_deadline_;
    }
    // A call is followed by a tick, so that the next inline calls need not wake the thread to shorten its wait.
    std::chrono::milliseconds longest_wait(clock::time_point now) noexcept {
        if (std::exchange(was_called_, false)) idle_from_ = now + tick;
        if (closed_ || now < idle_from_ || !try_idling()) return tick;
        const auto wake_time = std::clamp<clock::time_point>(next_idle_turn(), now + tick, now + max_idle_wait);
        return std::chrono::ceil<std::chrono::milliseconds>(wake_time - now);
    }
    void wait_for_work(std::unique_lock<std::mutex>& state) {
        polled_ = closed_ ? pollfd{-1, 0, 0} : watched();
        const auto now = clock::now();
        hurry(longest_wait(now));
        poll_deadline_ = now + wait_;
        const int timeout_ms = closed_ ? -1 : static_cast<int>(std::exchange(wait_, max_idle_wait).count());
        pollfd both[] = {{bell_->descriptor(), POLLIN, 0}, polled_};
        state.unlock();
        ::poll(both, 2, timeout_ms);
        if (both[0].revents != 0) bell_->reset();
        state.lock();
    }
    void run() {
        ::pthread_setname_np(::pthread_self(), std::is_same_v<Base, sdk::consumer> ? "mqb-input" : "mqb-output");
        std::unique_lock state(state_mutex_);
        std::vector<std::function<void()>> jobs;
        for (bool is_last = false; !is_last; jobs.clear()) {
            wait_for_work(state);
            activity_.begin("serve");
            is_last = is_stopping_;
            {
                std::lock_guard lock(mutex_);
                jobs.swap(jobs_);
            }
            if (!jobs.empty()) was_called_ = true;
            for (const auto& job : jobs) guarded(job);
            if (!closed_ && !is_stopping_) guarded([this] { turn(); });
            activity_.end();
        }
        activity_.begin("close");
        close();
        activity_.end();
    }
    void reopen() {
        activity_.begin("open");
        if (closed_ && !is_stopping_) guarded([this] { open(), closed_.reset(), was_open_ = true; });
        activity_.begin("serve");
        std::unique_lock lock(mutex_);
        auto call = std::move(connecting_);
        lock.unlock();
        if (!call) return;
        if (!closed_) return call.complete(status::done);
        call.complete(closed_->answer == status::bad_config && !was_open_ ? status::bad_config : status::retry, closed_->what());
    }
    void set_alarm() noexcept {
        const auto rang = [](void* self, bool on_time) { static_cast<endpoint*>(self)->look_after_cancels(on_time); };
        alarm_.start(this->host(), this->host().now() + std::chrono::nanoseconds(tick).count(), rang, this);
    }
    void look_after_cancels(bool on_time) noexcept {
        std::unique_lock lock(mutex_);
        has_alarm_ = on_time && cancels_ != 0;
        if (!has_alarm_) return;
        const bool is_stuck = clock::now() - cancelled_at_ >= 5 * tick;
        lock.unlock();
        if (is_stuck) interrupt();
        set_alarm();
    }

    static constexpr std::chrono::milliseconds max_idle_wait{60'000};

    // Guards all that the virtual functions use. The thread holds it except in poll(). Callers only try it, so it cannot deadlock.
    std::mutex state_mutex_;
    pollfd polled_{-1, 0, 0};
    clock::time_point poll_deadline_, idle_from_;
    bool was_called_ = false;  // by the host, since the last wait began

    std::mutex mutex_;  // of the next four lines
    std::vector<std::function<void()>> jobs_;
    operation<connect_call> connecting_;
    bool is_started_ = false, has_alarm_ = false;
    clock::time_point cancelled_at_;

    std::atomic<std::uint32_t> cancels_{0};  // that the thread has not seen
    std::atomic<bool> is_stopping_{false};
    std::optional<failure> closed_ = disconnected("the endpoint is not connected");
    bool was_open_ = false;
    std::string created_json_;  // the items of an array
    std::chrono::milliseconds wait_ = tick;
    timer alarm_;
    const activity_reporter activity_{this->host().raw()};
    std::optional<doorbell> bell_;
    std::thread thread_;
};

}  // namespace mqb::sdk::broker
