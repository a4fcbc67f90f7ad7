// Limits how long one call reads, so that skipping a large amount of data does not block the route.
#pragma once

#include <cstdint>

#include <mqb/sdk/host.hpp>

namespace mqb::formats {

class time_slice {
public:
    explicit time_slice(sdk::host_ref host) noexcept : host_(host) {}

    // Call before each read. The first reads are not timed, so the size of an ordinary batch does not depend on the load.
    [[nodiscard]] bool allows_read() noexcept {
        if (++reads_ < untimed_reads) return true;
        const std::uint64_t now = host_.now();
        if (reads_ == untimed_reads) deadline_ = now + length_ns;
        has_expired_ = now >= deadline_;
        return !has_expired_;
    }
    [[nodiscard]] bool has_expired() const noexcept { return has_expired_; }

private:
    static constexpr std::uint64_t untimed_reads = 16;
    static constexpr std::uint64_t length_ns = 50'000'000;  // half of the time after which the host reports a blocked call

    sdk::host_ref host_;
    std::uint64_t reads_ = 0, deadline_ = 0;
    bool has_expired_ = false;
};

}  // namespace mqb::formats
