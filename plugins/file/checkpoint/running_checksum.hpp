// A checksum of bytes that arrive in pieces of any size. Every byte of a file passes through it, and CRC-32 would cost a quarter of a copy.
#pragma once

#include "formats/naming/checksum.hpp"

#include <endian.h>

#include <array>
#include <bit>
#include <cstring>
#include <string>

namespace mqb::file {

class running_checksum {
public:
    void add(std::string_view bytes) {
        size_ += bytes.size();
        const std::string_view completion = bytes.substr(0, stripe_bytes - rest_.size());
        rest_ += completion;
        if (rest_.size() < stripe_bytes) return;
        add_stripes(rest_);
        rest_ = add_stripes(bytes.substr(completion.size()));
    }
    [[nodiscard]] std::uint64_t size() const noexcept { return size_; }
    [[nodiscard]] std::uint64_t value() const noexcept {
        std::uint64_t sum = formats::checksum(rest_);
        for (const std::uint64_t lane : lanes_) sum = mix(sum, lane);
        return sum;
    }

private:
    using lane_sums = std::array<std::uint64_t, 4>;  // independent of each other, so that their multiplications overlap
    static constexpr std::size_t stripe_bytes = sizeof(lane_sums);

    static std::uint64_t mix(std::uint64_t sum, std::uint64_t word) noexcept { return std::rotl((sum ^ word) * 0x9e3779b97f4a7c15, 29); }

    // Returns the bytes that do not fill a stripe.
    std::string_view add_stripes(std::string_view bytes) noexcept {
        lane_sums sums = lanes_;
        for (; bytes.size() >= stripe_bytes; bytes.remove_prefix(stripe_bytes)) {
            lane_sums words;
            std::memcpy(words.data(), bytes.data(), stripe_bytes);
#pragma GCC unroll 4
            for (std::size_t lane = 0; lane < sums.size(); ++lane) sums[lane] = mix(sums[lane], le64toh(words[lane]));
        }
        lanes_ = sums;
        return bytes;
    }

    lane_sums lanes_{1, 2, 3, 4};
    std::string rest_;
    std::uint64_t size_ = 0;
};

}  // namespace mqb::file
