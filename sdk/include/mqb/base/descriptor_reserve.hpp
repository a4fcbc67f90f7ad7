// The descriptors that the program keeps for its operator's connections: those between its soft and its hard limit.
#pragma once

#include <sys/resource.h>

#include <algorithm>
#include <cerrno>

namespace mqb::base {

// The soft limit of a process that keeps a reserve.
[[nodiscard]] constexpr rlim_t unreserved_descriptors(rlim_t hard_limit) noexcept {
    return hard_limit - std::min<rlim_t>(16, hard_limit / 32);
}

// Calls `open`, which returns a descriptor, or -1 with errno. After EMFILE it tries again with the reserve, if the process keeps one.
// Closing the descriptor returns it to the reserve. Not for endpoints.
//
// Threads: any. The limit rises in steps of one, so that another thread cannot take the whole reserve meanwhile.
template <class Open>
[[nodiscard]] int open_with_reserve(const Open& open) {
    int descriptor = open();
    if (descriptor >= 0 || errno != EMFILE) return descriptor;
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return -1;
    const rlimit usual{unreserved_descriptors(limit.rlim_max), limit.rlim_max};
    const bool has_reserve = limit.rlim_cur >= usual.rlim_cur && limit.rlim_cur < limit.rlim_max;
    int error = EMFILE;
    while (has_reserve && error == EMFILE && limit.rlim_cur < limit.rlim_max) {
        ++limit.rlim_cur;
        ::setrlimit(RLIMIT_NOFILE, &limit);
        descriptor = open();
        error = descriptor < 0 ? errno : 0;
    }
    if (has_reserve) ::setrlimit(RLIMIT_NOFILE, &usual);
    errno = error;
    return descriptor;
}

}  // namespace mqb::base
