// Finds the place in a plugin library at which a thread has crashed.
#pragma once

#include <array>
#include <csignal>

namespace mqb::crash {

#if defined(__aarch64__)
// __builtin_trap raises SIGTRAP here, and SIGILL on x86-64.
inline constexpr std::array signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};
#else
inline constexpr std::array signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};
#endif

struct crash_site {
    const char* plugin = nullptr;  // null: the thread is in no library that note_library_ranges was given
    std::array<char, 448> text{};  // "at offset 0x… of LABEL" or "called from offset 0x… of LABEL", with a terminator
};

// `context` is the third argument of a signal handler. Async-signal-safe.
[[nodiscard]] crash_site site_of(const void* context) noexcept;

}  // namespace mqb::crash
