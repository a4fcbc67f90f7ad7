// crash_naming: on a crash, one line on standard error that names the plugin and function which the thread had entered last, and
// another with the library, its version and the offset.
#pragma once

#include <atomic>
#include <functional>

namespace mqb::loading {

// Installs handlers for SIGSEGV, SIGBUS, SIGILL, SIGFPE and SIGABRT in front of those that are there, which run afterwards. Once,
// from main. "mqbridge: SIGSEGV in plugin NAME.FUNCTION (route R)"
void install_crash_naming();

// Installs those handlers again where a plugin has left a signal without any, and tells `changed` each such signal. A library's own
// handler stays, because the library may need it to run first; it is expected to pass on what is not its own. One thread at a time.
void restore_crash_naming(const std::function<void(int signal)>& changed);

// Where that line goes, and the one about a plugin that calls exit().
inline constinit std::atomic<int> crash_report_descriptor{2};
// What both lines start with, such as a journal priority. It must stay valid until the process ends.
inline constinit std::atomic<const char*> crash_report_prefix{""};

// Gives this thread a stack for signal handlers unless it has one. Every thread that enters a plugin gets one by itself.
void ensure_signal_stack();

}  // namespace mqb::loading
