// The signal handlers that IBM's library has while a thread of the process is connected.
// Source: IBM, "Threaded applications". The first connection installs them, and a program must not replace them while it is connected.
// Source: IBM, "Unthreaded applications". They pass a signal on to the handler that they have replaced.
// Assumed: the last disconnection puts those back.
#pragma once

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <mutex>

namespace mqb::test_mqi {

// One for each connection. Threads: any.
class fault_handlers {
public:
    fault_handlers() {
        const std::scoped_lock lock(mutex_);
        if (connections_++ != 0) return;
        struct sigaction own {};
        own.sa_sigaction = &pass_on;
        own.sa_flags = SA_SIGINFO | SA_ONSTACK;
        for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &own, &replaced_[i]);
    }
    fault_handlers(const fault_handlers&) = delete;
    fault_handlers& operator=(const fault_handlers&) = delete;
    ~fault_handlers() {
        const std::scoped_lock lock(mutex_);
        if (--connections_ != 0) return;
        for (std::size_t i = 0; i < signals.size(); ++i) ::sigaction(signals[i], &replaced_[i], nullptr);
    }

    static bool are_in_place() {
        return std::ranges::all_of(signals, [](int signal) {
            struct sigaction now {};
            return ::sigaction(signal, nullptr, &now) == 0 && now.sa_sigaction == &pass_on;
        });
    }

private:
    static void pass_on(int signal, siginfo_t* info, void* context) {
        const struct sigaction& next = replaced_[static_cast<std::size_t>(std::ranges::find(signals, signal) - signals.begin())];
        if ((next.sa_flags & SA_SIGINFO) != 0) {
            next.sa_sigaction(signal, info, context);
        } else {
            ::sigaction(signal, &next, nullptr);
            static_cast<void>(::raise(signal));
        }
    }

    static constexpr std::array signals{SIGSEGV, SIGBUS, SIGFPE, SIGILL};
    static inline std::mutex mutex_;
    static inline std::size_t connections_ = 0;
    static inline std::array<struct sigaction, signals.size()> replaced_{};
};

}  // namespace mqb::test_mqi
