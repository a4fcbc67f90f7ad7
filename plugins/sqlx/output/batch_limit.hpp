// Limits the rows of a transaction to what the server finishes in time.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace mqb::sqlx {

// A timeout cuts the limit to a quarter of the rows that were tried. A full transaction doubles it, if twice its duration is still
// well below that of the last timeout. The limit outlives connections.
class batch_limit {
public:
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

    std::size_t rows_ = SIZE_MAX;
    clock::time_point began_;
    clock::duration timeout_{};
};

}  // namespace mqb::sqlx
