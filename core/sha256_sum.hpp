// sha256_sum: FIPS 180-4, section 6.2.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace mqb::core {

class sha256_sum {
public:
    void add(const void* bytes, std::size_t n);
    // Lower-case hex. Once.
    [[nodiscard]] std::string finish();

private:
    void mix();

    std::array<std::uint32_t, 8> state_{0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
    std::array<unsigned char, 64> block_{};
    std::size_t filled_ = 0;
    std::uint64_t size_ = 0;
};

}  // namespace mqb::core
