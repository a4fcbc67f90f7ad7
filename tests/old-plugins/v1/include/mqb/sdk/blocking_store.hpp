// blocking_store: the base of a store whose library blocks. One thread for each instance; everything runs on it.
//
// The author's class has, all public, of these what it needs; each may block and throws what it likes:
//   void connect()                    again after every apply that has failed
//   void|status apply(apply_call &)   required; one after the other, in order
//   void idle()                       at the period of set_idle_period()
//   void disconnect()                 the last call on the thread
#pragma once

#include <mqb/sdk/blocking_edge.hpp>
#include <mqb/sdk/store.hpp>

namespace mqb::sdk {

// Threads: the host's calls only leave a job for the thread; members of the author's class need no lock.
class blocking_store : public store {
public:
    using own_edge = void;
    using store::store;
    void set_idle_period(std::chrono::milliseconds period) noexcept { worker_.set_idle_period(period); }  // in the constructor

    // ---- for the edge ----
    detail::worker& thread() noexcept { return worker_; }

private:
    detail::worker worker_;
};

namespace detail {

template <class T>
class blocking_store_body : public blocking_body<T> {
public:
    using blocking_body<T>::blocking_body;

    void run(job& one) noexcept {
        if (one.kind == job_kind::connect) return this->run_connect(one);
        apply_call call(*static_cast<mqb_apply*>(one.what), *self);
        this->answer(call, one.is_cancelled, MQB_DISCONNECTED, [&] { return self->apply(call); });
    }
    void idle() noexcept {
        if constexpr (requires { self->idle(); }) at_the_quiet_edge(*self, "idle", [&] { self->idle(); });
    }
    void turn(std::chrono::milliseconds) noexcept {}

private:
    using blocking_body<T>::self;
};

template <class T>
struct blocking_store_made : T {
    using T::T;
    blocking_store_body<T> body{this};
};

template <class T>
struct blocking_store_edge : blocking_common_edge<blocking_store_made<T>, store, mqb_store> {
    using common = blocking_common_edge<blocking_store_made<T>, store, mqb_store>;

    static mqb_status apply(mqb_store* handle, mqb_apply* call) noexcept { return common::post(handle, call->call, job_kind::apply); }
    static constexpr mqb_store_table table = {sizeof(mqb_store_table), 0, common::connect, apply, common::cancel, common::free};
};

template <class T>
requires std::derived_from<T, blocking_store>
struct edge_of<T> : blocking_store_edge<T> {
};

}  // namespace detail

}  // namespace mqb::sdk
