#include "sdk/crash/crash_site.hpp"

#include "sdk/crash/library_ranges.hpp"

#include <sys/uio.h>
#include <ucontext.h>
#include <unistd.h>

#include <charconv>
#include <cstdint>
#include <string_view>

namespace mqb::crash {

namespace {

struct registers {
    std::uintptr_t code = 0;
    std::uintptr_t stack = 0;
    std::uintptr_t link = 0;  // on arm64, the return address of a leaf function such as memcpy is not on the stack
};

registers registers_of(const void* context) noexcept {
    const auto& c = static_cast<const ucontext_t*>(context)->uc_mcontext;
#if defined(__x86_64__)
    return {static_cast<std::uintptr_t>(c.gregs[REG_RIP]), static_cast<std::uintptr_t>(c.gregs[REG_RSP])};
#elif defined(__aarch64__)
    return {c.pc, c.sp, c.regs[30]};
#else
    static_cast<void>(c);
    return {};
#endif
}

// The plugin library in which the thread is: by where it runs, else by the first return address on its stack that lies in one. The
// stack is read by a system call that fails where memory ends, instead of faulting.
code_location library_of(const registers& r) noexcept {
    if (library_at(r.code)) return locate_code(r.code);
    if (library_at(r.link)) return locate_code(r.link);
    std::array<std::uintptr_t, 512> words{};
    for (std::size_t part = 0; part < 16; ++part) {
        iovec to{words.data(), sizeof words};
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the register has the address as a number
        iovec from{reinterpret_cast<void*>(r.stack + part * sizeof words), sizeof words};
        const ssize_t n = ::process_vm_readv(::getpid(), &to, 1, &from, 1, 0);
        if (n <= 0) return {};
        for (std::size_t i = 0; i < static_cast<std::size_t>(n) / sizeof(std::uintptr_t); ++i)
            if (library_at(words[i])) return locate_code(words[i]);
    }
    return {};
}

}  // namespace

crash_site site_of(const void* context) noexcept {
    const registers state = registers_of(context);
    const code_location location = library_of(state);
    crash_site site{.plugin = location.name};
    if (location.name == nullptr) return site;
    std::size_t size = 0;
    const auto append = [&](std::string_view part) { size += part.copy(site.text.data() + size, site.text.size() - 1 - size); };
    std::array<char, 2 * sizeof location.offset> digits{};
    char* const digits_end = std::to_chars(digits.data(), digits.data() + digits.size(), location.offset, 16).ptr;
    append(library_at(state.code) != nullptr ? "at offset 0x" : "called from offset 0x");
    append({digits.data(), digits_end});
    append(" of ");
    append(location.label);
    return site;
}

}  // namespace mqb::crash
