#include "crash_trail.hpp"

#include "entered.hpp"
#include "sdk/crash/crash_site.hpp"
#include "sdk/crash/library_ranges.hpp"

#include <array>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <set>
#include <string_view>

namespace mqb::conformance {

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
constexpr bool is_sanitized = true;
#else
constexpr bool is_sanitized = false;
#endif

thread_local constinit const char* activity_kind = nullptr;
thread_local constinit const char* activity_function = nullptr;

// Other threads go on marking the trail, so the function of the crashed one has a place of its own.
void write_activity(trail& to) noexcept {
    std::size_t size = 0;
    for (const std::string_view part : {activity_kind, ".", activity_function})
        size += part.copy(to.crashed_in.data() + size, to.crashed_in.size() - 1 - size);
}

void on_crash(int signal, siginfo_t* info, void* context) noexcept {
    static std::atomic<bool> is_noted{false};
    if (!is_noted.exchange(true)) {
        trail& to = current_trail();
        if (activity_function != nullptr) write_activity(to);
        to.crash_site = crash::site_of(context).text;
    }
    // The handler has been reset. A fault happens again on return, but a signal that was sent does not.
    if (info->si_code <= 0 || signal == SIGABRT) (void)std::raise(signal);
}

}  // namespace

void trail_crashes() {
    if (is_sanitized) return;
    static std::array<char, std::size_t{64} << 10> memory;
    stack_t stack{};
    stack.ss_sp = memory.data();
    stack.ss_size = memory.size();
    ::sigaltstack(&stack, nullptr);
    struct sigaction action {};
    action.sa_sigaction = &on_crash;
    action.sa_flags = static_cast<int>(SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESETHAND);
    sigemptyset(&action.sa_mask);
    for (const int signal : crash::signals) ::sigaction(signal, &action, nullptr);
}

void name_in_crashes(const std::string& path) {
    static std::set<std::string> named;
    const std::string name = std::filesystem::path{path}.filename().string();
    if (named.insert(path).second) crash::note_library_ranges(path, name, name);
}

void note_activity(const char* kind, const char* function) noexcept {
    activity_kind = kind;
    activity_function = function;
}

}  // namespace mqb::conformance
