#include "host/loading/rehearsal.hpp"

#include "host/loading/child_answer.hpp"
#include "host/loading/crash_naming.hpp"
#include "host/loading/disposable_thread.hpp"

#include <mqb/base/files.hpp>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <ranges>
#include <system_error>
#include <utility>
#include <vector>

namespace mqb::loading {

namespace {

thread_local const std::set<std::string>* rehearsed_plugins = nullptr;

// An exit code would not do, because the plugin can call _exit(0).
constexpr std::string_view returned_mark = "returned\n";

[[noreturn]] void ask_in_child(int to_parent, const std::function<void()>& question) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    constexpr int report = STDERR_FILENO + 1;
    ::dup2(to_parent, report);
    ::close_range(report + 1, ~0U, 0);
    const int nowhere = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(nowhere, standard);
    crash_report_descriptor = report;
    crash_report_prefix = "";
    question();
    ::_exit(base::write_all(report, returned_mark));
}

// The second line of a crash report: ", at offset 0x… of LIBRARY".
std::string place_in_report(std::string_view report) {
    const auto lines = std::views::split(report, '\n') | std::ranges::to<std::vector<std::string>>();
    if (lines.size() < 2 || lines[1].empty()) return {};
    return ", " + lines[1].substr(lines[1].find(' ') + 1);
}

std::string fault_of_rehearsal(const child_answer& answer, std::chrono::milliseconds limit) {
    if (!answer.is_in_time) return to_text(work_end::late, limit);
    if (!WIFSIGNALED(answer.status)) return answer.text == returned_mark ? "" : "ends the process";
    const char* const name = ::sigabbrev_np(WTERMSIG(answer.status));
    return "crashes with SIG" + std::string{name != nullptr ? name : "?"} + place_in_report(answer.text);
}

core::failure cannot_rehearse(const call_site& site, int error) {
    return {core::status::retry, site.text() + " cannot be tried in a child process: " + std::generic_category().message(error)};
}

}  // namespace

rehearsal_scope::rehearsal_scope(std::set<std::string> plugins)
    : plugins_(std::move(plugins)), outer_plugins_(std::exchange(rehearsed_plugins, &plugins_)) {}

rehearsal_scope::~rehearsal_scope() { rehearsed_plugins = outer_plugins_; }

core::result<void> rehearse(const call_site& site, const std::function<void()>& question, std::chrono::milliseconds limit) {
    if (rehearsed_plugins == nullptr || !rehearsed_plugins->contains(site.place->plugin)) return {};
    (void)this_thread_entry();  // the child must not need a lock of the host for it
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return cannot_rehearse(site, errno);
    const pid_t child = ::fork();
    const int fork_error = errno;
    if (child == 0) ask_in_child(ends[1], question);
    ::close(ends[1]);
    if (child < 0) {
        ::close(ends[0]);
        return cannot_rehearse(site, fork_error);
    }
    const std::string fault = fault_of_rehearsal(await_child(child, ends[0], limit), limit);
    if (fault.empty()) return {};
    return core::failure{core::status::rejected, site.text() + ' ' + fault};
}

}  // namespace mqb::loading
