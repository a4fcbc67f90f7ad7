// Limits the rows of a transaction to what the server finishes in time, and their size to what the route may keep in memory.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace mqb::sqlx {

// A timeout cuts the limit to a quarter of the rows that were tried. A full transaction doubles it, if twice its duration is still
// well below that of the last timeout. The limit outlives connections.
class batch_limit {
public:
    // One transaction runs while the next is collected, and COPY needs a second form of each.
    explicit batch_limit(std::uint64_t byte_budget) noexcept
        : bytes_(byte_budget == 0 ? SIZE_MAX : std::max<std::size_t>(byte_budget / 4, 64 << 10)) {}

    std::size_t bytes() const noexcept { return bytes_; }
    std::size_t rows() const noexcept { return rows_; }

    void begin() noexcept { began_ = clock::now(); }
    void timed_out(std::size_t tried_rows) noexcept {
        rows_ = std::max<std::size_t>(tried_rows / 4, 1);
        timeout_ = clock::now() - began_;
    }
    void committed(std::size_t written_rows) noexcept {
        if (written_rows >= rows_ && clock::now() - began_ < timeout_ / 4) rows_ *= 2;
    }

private:
    using clock = std::chrono::steady_clock;

    std::size_t bytes_;
    std::size_t rows_ = SIZE_MAX;
    clock::time_point began_;
    clock::duration timeout_{};
};

}  // namespace mqb::sqlx
