// One way to read from a database: a queue table, a cursor or change capture. A source outlives its connections.
#pragma once

#include "sql/connection.hpp"

#include <mqb/sdk/batch.hpp>
#include <mqb/sdk/checkpoint_control.hpp>

#include <bit>

namespace mqb::sqlx {

namespace snapshots {
class engine;
}

using std::chrono::milliseconds;

struct receipt {
    std::uint64_t number;       // of the message among all that the source has produced
    std::string position = {};  // to save when the message is settled; may be empty
};

// Threads and errors: as for broker::consumer, whose functions these are.
class source {
public:
    virtual ~source() = default;

    virtual void open() = 0;
    virtual void close() noexcept = 0;
    virtual void interrupt() noexcept = 0;
    virtual void serve() = 0;
    // Readable when take() may find more.
    virtual pollfd watched() { return {-1, 0, 0}; }
    virtual void try_permissions() = 0;
    // Returns how soon to call it again if it found nothing.
    virtual milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) = 0;
    virtual bool is_drained() = 0;
    virtual bool is_finite() const noexcept { return false; }
    virtual bool gives_stamps() const noexcept { return false; }
    virtual bool record(const receipt& of) = 0;
    virtual void give_back(const receipt& of) = 0;
    virtual void flush() = 0;
    // The JSON response to the control `lag`.
    virtual std::optional<std::string> lag() = 0;
    // By the last open().
    virtual std::span<const std::string> created_tables() const { return {}; }
    // Null unless it is an open capture that can take snapshots on request.
    virtual snapshots::engine* snapshot_engine() { return nullptr; }
    // Serves `mqbridge checkpoint`, on a source that is never opened.
    virtual sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& /*request*/) const { return {}; }
};

// The pause between polls that find nothing.
class poll_timer {
public:
    explicit poll_timer(const config& with) noexcept
        : shortest_(with.polling_interval_ms), longest_(std::max(with.polling_interval_ms, with.max_polling_interval_ms.value_or(0))) {}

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
    std::size_t rows() const noexcept { return rows_; }
    void set_distant(bool is_distant) noexcept { limits_ = is_distant ? distant : nearby; }
    void adapt(std::size_t fetched_rows, std::size_t bytes) noexcept {
        if (fetched_rows == 0) return;
        const std::size_t max_rows = std::min(limits_.growth * rows_, limits_.rows);
        rows_ = std::bit_floor(std::clamp<std::size_t>(limits_.bytes / (bytes / fetched_rows + 1), 1, max_rows));
    }

private:
    struct limits {
        std::size_t bytes, rows, growth;
    };
    static constexpr limits nearby{2 << 20, 2048, 4};
    static constexpr limits distant{6 << 20, 16'384, 1024};

    limits limits_ = nearby;
    std::size_t rows_ = 16;
};

// A busy machine can delay a response, so one fast response decides.
inline bool is_distant_postgres(connection& database) {
    constexpr int samples = 3;
    if (database.language != dialect::postgres) return false;
    for (int i = 0; i < samples; ++i) {
        const auto start = broker::clock::now();
        database.execute("SELECT 1");
        if (broker::clock::now() - start < milliseconds(2)) return false;
    }
    return true;
}

// Counts at most a million rows, so that a status request stays cheap. `rows` selects them, without a LIMIT.
inline std::string count_as_lag(connection& database, statement rows, std::size_t adjustment = 0) {
    rows.sql = sdk::join("SELECT count(*) FROM (", rows.sql, " LIMIT 1000000) counted");
    return sdk::join("{\"messages\":", broker::number_in<std::size_t>(database.rows(rows).at(0).at(0)).value_or(0) + adjustment, '}');
}

}  // namespace mqb::sqlx
