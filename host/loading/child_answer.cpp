#include "host/loading/child_answer.hpp"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace mqb::loading {

namespace {

constexpr std::size_t longest_answer = 1U << 20;

// What the child writes until it ends or the limit passes. False: it did not end.
bool read_answer(int from, std::chrono::steady_clock::time_point until, std::string& answer) {
    char part[4096];
    for (;;) {
        const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(until - std::chrono::steady_clock::now()).count();
        if (left <= 0) return false;
        pollfd p{from, POLLIN, 0};
        const int ready = ::poll(&p, 1, static_cast<int>(left));
        if (ready < 0 && errno == EINTR) continue;
        if (ready <= 0) return false;
        const ssize_t n = ::read(from, part, sizeof part);
        if (n < 0 && errno == EINTR) continue;
        if (n <= 0) return true;
        if (answer.size() < longest_answer) answer.append(part, static_cast<std::size_t>(n));
    }
}

// Waits for the end of the child, which may come long after that of its answer. False: the time is over.
bool await_end(pid_t child, std::chrono::steady_clock::time_point until, int& how) {
    for (;;) {
        const pid_t ended = ::waitpid(child, &how, WNOHANG);
        if (ended == child) return true;
        if (ended < 0 && errno != EINTR) return false;
        if (std::chrono::steady_clock::now() >= until) return false;
        ::poll(nullptr, 0, 2);
    }
}

}  // namespace

child_answer await_child(pid_t child, int from, std::chrono::milliseconds limit) {
    const auto until = std::chrono::steady_clock::now() + limit;
    child_answer answer;
    answer.is_in_time = read_answer(from, until, answer.text) && await_end(child, until, answer.status);
    ::close(from);
    if (answer.is_in_time) return answer;
    ::kill(child, SIGKILL);
    while (::waitpid(child, &answer.status, 0) < 0 && errno == EINTR) {}
    return answer;
}

}  // namespace mqb::loading
