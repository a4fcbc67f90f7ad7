// How often a table is queried, and for how many rows.
#pragma once

#include "options/config.hpp"
#include "source/source.hpp"

#include <bit>

namespace mqb::sqlx {

// The pause between polls that find nothing.
class poll_timer {
public:
    explicit poll_timer(const config& with) noexcept
        : shortest_(with.poll_interval_ms), longest_(std::max(with.poll_interval_ms, with.max_poll_interval_ms.value_or(0))) {}

    milliseconds remaining() const noexcept {
        return std::max(std::chrono::ceil<milliseconds>(due_ - broker::clock::now()), milliseconds{});
    }
    void found_rows() noexcept { pause_ = {}; }
    void found_nothing() noexcept {
        pause_ = std::clamp(2 * pause_, shortest_, longest_);
        due_ = broker::clock::now() + pause_;
    }

private:
    milliseconds shortest_, longest_, pause_{};
    broker::clock::time_point due_;
};

// The number of rows to fetch at once: a power of two that gives about 2 MiB at the size of the last rows. Each page costs a round
// trip and each new size another, so pages from a distant server are larger and grow faster.
class page_size {
public:
    // A page aims at half of `read_ahead_bytes`, because the rows that exceed them are fetched in vain.
    explicit page_size(std::size_t read_ahead_bytes) noexcept : max_bytes_(read_ahead_bytes / 2) {}

    std::size_t rows() const noexcept { return rows_; }
    void set_distant(bool is_distant) noexcept { limits_ = is_distant ? distant : nearby; }
    void adapt(std::size_t fetched_rows, std::size_t bytes) noexcept {
        if (fetched_rows == 0) return;
        const std::size_t max_rows = std::min(limits_.growth * rows_, limits_.rows);
        rows_ = std::bit_floor(std::clamp<std::size_t>(std::min(limits_.bytes, max_bytes_) / (bytes / fetched_rows + 1), 1, max_rows));
    }

private:
    struct limits {
        std::size_t bytes, rows, growth;
    };
    static constexpr limits nearby{2 << 20, 2048, 4};
    static constexpr limits distant{6 << 20, 16'384, 1024};

    std::size_t max_bytes_;
    limits limits_ = nearby;
    std::size_t rows_ = 16;
};

// Counts at most a million rows, so that a status request stays cheap. `rows` selects them, without a LIMIT.
inline std::string count_as_lag(connection& database, statement rows, std::size_t adjustment = 0) {
    rows.sql = sdk::join("SELECT count(*) FROM (", rows.sql, " LIMIT 1000000) counted");
    return sdk::join("{\"messages\":", broker::number_in<std::size_t>(database.rows(rows).at(0).at(0)).value_or(0) + adjustment, '}');
}

}  // namespace mqb::sqlx
