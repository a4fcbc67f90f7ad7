// line_logger: one line per event on a file descriptor, for people or as JSON; an event that repeats is counted instead. Lines that
// nobody reads are lost and counted: they hold nobody up.
#pragma once

#include "core/logger.hpp"
#include "host/runtime/scrubber.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::host {

enum class log_format { human, json };

struct recent_warning {
    std::string text;
    std::chrono::system_clock::time_point last_time;
};

class line_logger final : public core::logger {
public:
    using clock = std::chrono::system_clock;
    // The same event again within this time is counted, not written.
    static constexpr auto collapse_window = std::chrono::seconds{60};

    explicit line_logger(int descriptor, core::log_level lowest = core::log_level::info, log_format format = log_format::human)
        : descriptor_(descriptor), lowest_(lowest), format_(format) {}
    ~line_logger() override { flush(); }

    // Before the first thread.
    void set_scrubber(scrubber clean) { clean_ = std::move(clean); }
    // Before the first thread. Endpoints use the level info for what they detect, such as a separator.
    void include_endpoint_info() noexcept { lowest_of_endpoints_ = std::min(lowest_, core::log_level::info); }
    [[nodiscard]] core::log_level lowest() const noexcept override { return lowest_of_endpoints_; }
    void write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override;
    void write_uncollapsed(core::log_level level, std::string_view route, std::string_view endpoint,
                           std::string_view text) noexcept override;
    // First writes the counted repeats of the route. An event that occurs again afterwards is written at once.
    void write_recovery(std::string_view route, std::string_view text) noexcept override;
    // A JSON line with the route's final counters, at any log level. `summary` is a JSON object.
    void write_summary(std::string_view route, std::string_view summary);
    [[nodiscard]] log_format format() const noexcept { return format_; }
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return clean_.clean(text); }
    // The same at a time that a test chooses.
    void write_at(clock::time_point now, core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text);
    // Writes what has been counted and not told.
    void flush() noexcept;
    // Writes the counts whose window is over, which otherwise wait for the next event.
    void flush_expired();
    // The warnings of a route that occurred within the collapse window: the latest ten, newest first.
    [[nodiscard]] std::vector<recent_warning> recent_warnings(std::string_view route, clock::time_point now = clock::now());

private:
    struct event {
        core::log_level level;
        std::string route, endpoint, text;
        auto operator<=>(const event&) const = default;
    };
    struct repetition {
        clock::time_point since;  // of the last line
        std::uint64_t untold = 0;
        clock::time_point last = since;
        bool is_resolved = false;  // the route has recovered since `last`
    };
    void put(clock::time_point now, const event& e);
    void put_repeats(clock::time_point now, const event& repeated, const repetition& count);
    void put_line(clock::time_point now, const std::string& line);
    [[nodiscard]] std::string line_of(clock::time_point now, const event& e, std::uint64_t times, clock::time_point last) const;
    void tell_old(clock::time_point now);

    int descriptor_;
    core::log_level lowest_;
    core::log_level lowest_of_endpoints_ = lowest_;
    log_format format_;
    scrubber clean_;
    std::mutex mutex_;
    std::map<event, repetition> recent_;
    clock::time_point looked_;
    std::uint64_t lost_ = 0;  // lines, since the last one that could be written
};

}  // namespace mqb::host
