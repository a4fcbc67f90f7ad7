// mqbridge-conformance: the program that `mqbridge conformance` starts.
#include <mqb/conformance/run.hpp>

#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <string_view>

namespace {

std::atomic<bool> is_exit_expected{false};

// A plugin that calls exit(0) must not look like a run that passed.
void fail_unexpected_exit() {
    if (is_exit_expected) return;
    constexpr std::string_view text = "mqbridge: exit() was called outside of any plugin function\n";
    [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
    ::_exit(1);
}

int run_suite(int count, const char* const* arguments) {
    try {
        return mqb::conformance::command(count, arguments);
    } catch (const std::exception& error) {
        std::cerr << "mqbridge: " << error.what() << '\n';
        return 1;
    }
}

}  // namespace

int main(int count, char** arguments) {
    if (std::atexit(&fail_unexpected_exit) != 0 || std::at_quick_exit(&fail_unexpected_exit) != 0) return 1;
    int code = run_suite(count - 1, arguments + 1);
    is_exit_expected = true;
    const bool is_written = std::cout.flush() && std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
    if (!is_written) std::cerr << "mqbridge: standard output cannot be written\n";
    if (!is_written && code == 0) code = 1;
    static_cast<void>(std::fflush(nullptr));
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
    std::_Exit(code);  // a destructor in a plugin library could change the code, or never return
#endif
    return code;
}
