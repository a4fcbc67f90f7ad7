#include "host/loading/describe.hpp"

#include "host/loading/abi_v1.hpp"
#include "host/loading/child_answer.hpp"
#include "host/loading/disposable_thread.hpp"
#include "host/loading/exit_guard.hpp"
#include "host/loading/library.hpp"
#include "host/loading/plugin_format.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <mqb/needs.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <mqb/base/files.hpp>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>

namespace mqb::loading {

namespace {

core::failure fault(const std::filesystem::path& file, std::string why) {
    return {core::status::bad_config, file.string() + ": " + std::move(why)};
}

// Never returns.
[[noreturn]] void run_child(int to_parent, char* const* command, const char* file) {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    for (const int signal : {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTERM, SIGINT, SIGPIPE}) ::signal(signal, SIG_DFL);
    sigset_t none;
    sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    const int nowhere = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(nowhere, fd);
    if (!command) std::fflush(stdout);  // what the parent had not written yet is the parent's
    ::dup2(to_parent, STDOUT_FILENO);
    if (!command) describe_main(file);
    ::execv(command[0], command);
    ::_exit(127);
}

description with_needs(const library& of) {
    description out = of.about();
    const auto* needs = static_cast<const mqb_needs*>(of.table(MQB_NEEDS_ID));
    if (!needs || needs->struct_size < v1::size<mqb_needs> || !needs->missing) return out;
    if (const char* text = needs->missing()) out.missing = text;
    return out;
}

}  // namespace

core::result<description> describer::describe(const std::filesystem::path& file) const {
    int pipe[2];
    if (::pipe2(pipe, O_CLOEXEC) != 0) return fault(file, std::string{"cannot be described: "} + std::strerror(errno));
    std::vector<char*> words;
    for (const std::string& word : command_) words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(const_cast<char*>(file.c_str()));
    words.push_back(nullptr);
    const pid_t child = ::fork();
    if (child < 0) {
        ::close(pipe[0]);
        ::close(pipe[1]);
        return fault(file, std::string{"cannot be described: "} + std::strerror(errno));
    }
    if (child == 0) run_child(pipe[1], command_.empty() ? nullptr : words.data(), file.c_str());
    ::close(pipe[1]);
    const auto [answer, ended, how] = await_child(child, pipe[0], limit_);
    if (!ended) return fault(file, "did not return within " + limit_text(limit_) + " when it was opened");
    if (WIFSIGNALED(how)) {
        const char* name = ::sigabbrev_np(WTERMSIG(how));
        return fault(file, "crashes with SIG" + std::string{name ? name : "?"} + " when it is opened");
    }
    if (answer.empty()) return fault(file, "ended the process with exit code " + std::to_string(WEXITSTATUS(how)) + " when it was opened");
    core::result<description> about = description_from_json(answer);
    if (about || about.error().what == core::status::bad_config) return about;
    return fault(file, about.error().text);
}

static core::result<description> open_and_describe(const char* file) {
    const auto opened = library::open(file);
    if (!opened) return opened.error();
    const auto format = format_in(*opened);
    if (!format) return format.error();
    description about = with_needs(**opened);
    if (*format) about.offers.push_back((*format)->what);
    for (const loaded_file& one : (*opened)->version().companions) about.private_libraries.push_back(one.path);
    return about;
}

void describe_main(const char* file) {
    expect_exit();  // a library that ends the process is told by its exit code
    // Standard output belongs to the answer; what a static constructor prints must not get in between.
    std::fflush(stdout);
    const int answer = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3);
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    const core::result<description> opened = open_and_describe(file);
    const std::string text = opened ? to_json(*opened) : boost::json::serialize(boost::json::value{{"why", opened.error().text}});
    const bool is_written = base::write_all(answer, text + "\n") == 0;
    std::fflush(stdout);
    ::_exit(opened && is_written ? 0 : 1);  // no destructor of the library runs
}

}  // namespace mqb::loading
