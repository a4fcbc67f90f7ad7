// Random bits from the kernel. Constructing a std::random_device executes CPUID, which is slow in a virtual machine.
#pragma once

#include <sys/random.h>
#include <cstdint>
#include <random>

namespace mqb::core {

[[nodiscard]] inline std::uint64_t random_seed() {
    std::uint64_t bits = 0;
    if (::getrandom(&bits, sizeof bits, GRND_NONBLOCK) == sizeof bits) return bits;
    std::random_device device;
    return std::uint64_t{device()} << 32 | device();
}

}  // namespace mqb::core
