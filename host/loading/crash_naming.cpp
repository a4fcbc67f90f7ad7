#include "host/loading/crash_naming.hpp"

#include "host/loading/thread_entry.hpp"
#include "sdk/crash/crash_site.hpp"

#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace mqb::loading {

namespace {

constexpr std::size_t stack_size = 64 * 1024;
constexpr auto handled = crash::signals;
std::atomic<bool> is_installed{false};

// What runs after our handler of each signal.
std::array<struct sigaction, handled.size()> previous{};

// A line that is put together without allocation. What does not fit is left out.
class line {
public:
    line& operator<<(const char* text) noexcept { return add(text, std::strlen(text)); }
    line& operator<<(const std::string& text) noexcept { return add(text.data(), text.size()); }
    void write() noexcept {
        bytes_[size_++] = '\n';
        [[maybe_unused]] const ssize_t n = ::write(crash_report_descriptor, bytes_.data(), size_);
    }

private:
    line& add(const char* text, std::size_t n) noexcept {
        const std::size_t room = bytes_.size() - 1 - size_;
        if (n > room) n = room;
        std::memcpy(bytes_.data() + size_, text, n);
        size_ += n;
        return *this;
    }
    std::array<char, 512> bytes_;
    std::size_t size_ = 0;
};

const char* signal_name(int signal) noexcept {
    switch (signal) {
        case SIGSEGV: return "SIGSEGV";
        case SIGBUS: return "SIGBUS";
        case SIGILL: return "SIGILL";
        case SIGFPE: return "SIGFPE";
        case SIGABRT: return "SIGABRT";
        case SIGTRAP: return "SIGTRAP";
        default: return "signal";
    }
}

void say(int signal, const void* context) noexcept {
    line l;
    l << crash_report_prefix.load() << "mqbridge: " << signal_name(signal);
    const crash::crash_site site = crash::site_of(context);
    if (const plugin_function running = current_function(); running.place) {
        l << " in plugin " << running.place->plugin << "." << running.name;
        if (!running.place->route.empty()) l << " (route " << running.place->route << ")";
        if (!running.place->file.empty()) l << " of " << running.place->file;
    } else if (site.plugin) {
        l << " in a thread of plugin " << site.plugin;
    }
    l.write();
    if (!site.plugin) return;
    line where;
    where << crash_report_prefix.load() << "mqbridge: " << site.text.data();
    where.write();
}

void run(const struct sigaction& next, int signal, siginfo_t* info, void* context) noexcept {
    if (next.sa_flags & SA_SIGINFO) return next.sa_sigaction(signal, info, context);
    if (next.sa_handler == SIG_IGN) return;
    if (next.sa_handler != SIG_DFL) return next.sa_handler(signal);
    // The default: a fault happens again when this returns; what was sent is sent again.
    struct sigaction plain {};
    plain.sa_handler = SIG_DFL;
    ::sigaction(signal, &plain, nullptr);
    if (signal == SIGABRT || info->si_code <= 0) ::raise(signal);
}

void on_crash(int signal, siginfo_t* info, void* context) noexcept {
    static std::atomic<bool> is_said{false};
    if (!is_said.exchange(true)) say(signal, context);
    for (std::size_t i = 0; i < handled.size(); ++i)
        if (handled[i] == signal) run(previous[i], signal, info, context);
}

// Unmapped when its thread ends.
struct signal_stack {
    void* memory = nullptr;
    ~signal_stack() {
        if (!memory) return;
        stack_t none{};
        none.ss_flags = SS_DISABLE;
        ::sigaltstack(&none, nullptr);
        ::munmap(memory, stack_size);
    }
};

}  // namespace

void ensure_signal_stack() {
    if (!is_installed.load(std::memory_order_relaxed)) return;
    static thread_local signal_stack mine;
    stack_t now{};
    if (mine.memory || ::sigaltstack(nullptr, &now) != 0 || !(now.ss_flags & SS_DISABLE)) return;
    void* memory = ::mmap(nullptr, stack_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (memory == MAP_FAILED) return;
    stack_t wanted{};
    wanted.ss_sp = memory;
    wanted.ss_size = stack_size;
    if (::sigaltstack(&wanted, nullptr) == 0)
        mine.memory = memory;
    else
        ::munmap(memory, stack_size);
}

namespace {
void install_handler(int signal) {
    struct sigaction ours {};
    ours.sa_sigaction = &on_crash;
    ours.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
    sigemptyset(&ours.sa_mask);
    ::sigaction(signal, &ours, nullptr);
}
}  // namespace

void install_crash_naming() {
    if (is_installed.exchange(true)) return;
    ensure_signal_stack();
    for (std::size_t i = 0; i < handled.size(); ++i) {
        ::sigaction(handled[i], nullptr, &previous[i]);
        install_handler(handled[i]);
    }
}

void restore_crash_naming(const std::function<void(int signal)>& changed) {
    if (!is_installed.load(std::memory_order_relaxed)) return;
    for (const int signal : handled) {
        struct sigaction now {};
        if (::sigaction(signal, nullptr, &now) != 0 || (now.sa_handler != SIG_DFL && now.sa_handler != SIG_IGN)) continue;
        install_handler(signal);
        changed(signal);
    }
}

}  // namespace mqb::loading
