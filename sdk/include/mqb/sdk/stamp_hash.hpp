// The hash of ids and payloads in stamps. Outputs store it, so it never changes.
#pragma once

#include <mqb/metadata.h>

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace mqb::sdk {

using stamp_hash = std::array<std::uint8_t, 16>;

namespace detail {

// SipHash-2-4 with 128 bits of output and a key of zeros.
class sip_hash {
public:
    void absorb(std::uint64_t word) noexcept {
        v3_ ^= word;
        mix(2);
        v0_ ^= word;
    }
    stamp_hash finish() noexcept {
        stamp_hash hash{};
        v2_ ^= 0xeeU;
        squeeze(hash.data());
        v1_ ^= 0xddU;
        squeeze(hash.data() + 8);
        return hash;
    }

private:
    void squeeze(std::uint8_t* to) noexcept {
        mix(4);
        mqb_put_le(to, v0_ ^ v1_ ^ v2_ ^ v3_, 8);
    }
    void mix(int rounds) noexcept {
        for (int round = 0; round < rounds; ++round) {
            v0_ += v1_;
            v2_ += v3_;
            v1_ = std::rotl(v1_, 13) ^ v0_;
            v3_ = std::rotl(v3_, 16) ^ v2_;
            v0_ = std::rotl(v0_, 32) + v3_;
            v2_ += v1_;
            v1_ = std::rotl(v1_, 17) ^ v2_;
            v3_ = std::rotl(v3_, 21) ^ v0_;
            v2_ = std::rotl(v2_, 32);
        }
    }

    std::uint64_t v0_ = 0x736f6d6570736575U;
    std::uint64_t v1_ = 0x646f72616e646f6dU ^ 0xeeU;
    std::uint64_t v2_ = 0x6c7967656e657261U;
    std::uint64_t v3_ = 0x7465646279746573U;
};

}  // namespace detail

inline stamp_hash stamp_hash_of(std::string_view bytes) noexcept {
    detail::sip_hash state;
    const auto* at = reinterpret_cast<const std::uint8_t*>(bytes.data());
    std::size_t left = bytes.size();
    for (; left >= 8; left -= 8, at += 8) state.absorb(mqb_get_le(at, 8));
    state.absorb(mqb_get_le(at, static_cast<int>(left)) | std::uint64_t{bytes.size()} << 56U);
    return state.finish();
}

inline std::string_view view_of_hash(const stamp_hash& hash) noexcept { return {reinterpret_cast<const char*>(hash.data()), hash.size()}; }

}  // namespace mqb::sdk
