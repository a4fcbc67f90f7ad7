#include "host/server/logs/line_logger.hpp"

#include "core/text/controls.hpp"
#include "core/text/quotations.hpp"
#include "host/config/scalar.hpp"
#include "host/server/logs/journal.hpp"
#include "host/server/logs/patient_write.hpp"

#include <mqb/base/time_printer.hpp>

#include <fmt/format.h>

#include <ctime>

namespace mqb::host {

namespace {

constexpr std::size_t most_events = 1000;
constexpr std::size_t longest_text = 4096;

std::string time_text(std::chrono::system_clock::time_point at) {
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(at.time_since_epoch()).count();
    const auto [seconds, millisecond] = base::floor_divide(ms, 1000);
    std::string text;
    base::append_utc_time(text, seconds, static_cast<std::uint32_t>(millisecond * 1'000'000), 3);
    return text;
}

std::string_view level_text(core::log_level level) {
    switch (level) {
        case core::log_level::debug: return "debug";
        case core::log_level::info: return "info";
        case core::log_level::warning: return "warning";
        case core::log_level::error: return "error";
        case core::log_level::host_misbehaves: return "host-misbehaves";
    }
    return "unknown";
}

// A line is one line, whatever a plugin says.
std::string one_line(std::string_view text) {
    std::string out{text.substr(0, longest_text)};
    for (char& c : out)
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = ' ';
    return out;
}

// How long a line waits for a reader who was there before.
constexpr std::chrono::milliseconds patience{200};

}  // namespace

void line_logger::write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept {
    try {
        write_at(clock::now(), level, route, endpoint, text);
    } catch (...) {
        // Out of memory: a log line is not worth the program.
    }
}

void line_logger::write_at(clock::time_point now, core::log_level level, std::string_view route, std::string_view endpoint,
                           std::string_view text) {
    if (level < (endpoint.empty() ? lowest_ : lowest_of_endpoints_)) return;
    event e{level, std::string{route}, std::string{endpoint}, one_line(clean_.clean(core::hide_quotations(text)))};
    std::lock_guard lock{mutex_};
    tell_old(now);
    const auto [at, is_new] = recent_.try_emplace(std::move(e), repetition{now, 0});
    if (is_new || at->second.is_resolved) {
        at->second = {now, 0};
        put(now, at->first);
    } else {
        ++at->second.untold;
        at->second.last = now;
    }
}

void line_logger::write_uncollapsed(core::log_level level, std::string_view route, std::string_view endpoint,
                                    std::string_view text) noexcept {
    if (level < (endpoint.empty() ? lowest_ : lowest_of_endpoints_)) return;
    try {
        event e{level, std::string{route}, std::string{endpoint}, one_line(clean_.clean(core::hide_quotations(text)))};
        const std::lock_guard lock{mutex_};
        const clock::time_point now = clock::now();
        tell_old(now);
        put(now, e);
        if (!endpoint.empty()) return;  // a step writes a line for each message, which would displace the events
        recent_.insert_or_assign(std::move(e), repetition{now, 0});  // for recent_warnings
    } catch (...) {
        // As in write.
    }
}

void line_logger::write_recovery(std::string_view route, std::string_view text) noexcept {
    try {
        const std::lock_guard lock{mutex_};
        for (auto& [repeated, count] : recent_) {
            if (repeated.route != route) continue;
            if (count.untold != 0) put_repeats(clock::now(), repeated, count);
            count.untold = 0;
            count.is_resolved = true;
        }
    } catch (...) {
        // As in write.
    }
    write_uncollapsed(core::log_level::info, route, {}, text);
}

void line_logger::flush_expired() {
    const std::lock_guard lock{mutex_};
    tell_old(clock::now());
}

void line_logger::write_summary(std::string_view route, std::string_view summary) {
    const std::lock_guard lock{mutex_};
    const clock::time_point now = clock::now();
    put_line(now, fmt::format(R"({{"time":"{}","level":"info","route":{},"text":"summary","summary":{}}})"
                              "\n",
                              time_text(now), config::json_string(route), summary));
}

// Writes the counts of events whose window is over and forgets those that did not repeat.
void line_logger::tell_old(clock::time_point now) {
    if (now - looked_ < std::chrono::seconds{1} && recent_.size() < most_events) return;
    looked_ = now;
    const bool is_full = recent_.size() >= most_events;
    for (auto at = recent_.begin(); at != recent_.end();) {
        if (!is_full && now - at->second.since < collapse_window) {
            ++at;
        } else if (at->second.untold == 0) {
            at = recent_.erase(at);
        } else {
            put_repeats(now, at->first, at->second);
            at->second = {now, 0, at->second.last};
            at = is_full ? recent_.erase(at) : std::next(at);
        }
    }
}

std::vector<recent_warning> line_logger::recent_warnings(std::string_view route, clock::time_point now) {
    constexpr std::size_t max_warnings = 10;
    std::vector<recent_warning> out;
    std::lock_guard lock{mutex_};
    auto at = recent_.lower_bound({core::log_level::warning, std::string{route}, {}, {}});
    for (; at != recent_.end() && at->first.level == core::log_level::warning && at->first.route == route; ++at)
        if (now - at->second.last < collapse_window)
            out.push_back({at->first.endpoint + (at->first.endpoint.empty() ? "" : ": ") + at->first.text, at->second.last});
    std::ranges::sort(out, std::greater{}, &recent_warning::last_time);
    out.resize(std::min(out.size(), max_warnings));
    return out;
}

void line_logger::flush() noexcept {
    try {
        std::lock_guard lock{mutex_};
        for (const auto& [e, repeated] : recent_)
            if (repeated.untold != 0) put_repeats(clock::now(), e, repeated);
        recent_.clear();
    } catch (...) {
        // As in write.
    }
}

void line_logger::put(clock::time_point now, const event& e) { put_line(now, line_of(now, e, 0, now)); }

void line_logger::put_repeats(clock::time_point now, const event& repeated, const repetition& count) {
    put_line(now, line_of(now, repeated, count.untold, count.last));
}

// After a line that was lost the next ones do not wait.
void line_logger::put_line(clock::time_point now, const std::string& line) {
    std::string text;
    if (lost_ != 0) {
        // What was lost may have been cut in its middle.
        const event gap{
            core::log_level::warning, {}, {}, "log lines dropped because standard error was not being read: " + std::to_string(lost_)};
        text = '\n' + line_of(now, gap, 0, now);
    }
    text += line;
    const bool is_written = write_within(descriptor_, text, lost_ == 0 ? patience : std::chrono::milliseconds{0});
    lost_ = is_written ? 0 : lost_ + 1;
}

// `times` counts repeats, and is 0 for a new event.
std::string line_logger::line_of(clock::time_point now, const event& e, std::uint64_t times, clock::time_point last) const {
    const auto age = std::chrono::duration_cast<std::chrono::seconds>(now - last);
    const bool is_stale = age >= std::chrono::seconds{5};
    using config::json_string;
    std::string line;
    if (format_ == log_format::json) {
        line = "{\"time\":\"" + time_text(now) + "\",\"level\":\"" + std::string{level_text(e.level)} + '"';
        if (!e.route.empty()) line += ",\"route\":" + json_string(e.route);
        if (!e.endpoint.empty()) line += ",\"endpoint\":" + json_string(e.endpoint);
        line += ",\"text\":" + json_string(e.text);
        if (times > 1) line += ",\"times\":" + std::to_string(times);
        if (is_stale) line += ",\"last_time\":" + json_string(time_text(last));
        line += "}\n";
    } else {
        line = time_text(now) + ' ' + std::string{level_text(e.level)} + ' ';
        if (!e.route.empty()) line += e.route + (e.endpoint.empty() ? "" : '.' + e.endpoint) + ": ";
        line += e.text;
        if (is_stale) line += fmt::format(" (last seen {} s ago)", age.count());
        if (times == 1 && !is_stale) line += " (1 more time)";
        if (times > 1) line += fmt::format(" ({} more times)", times);
        line += '\n';
    }
    line.insert(0, journal_prefix(descriptor_, e.level));
    return core::escaped_controls(line, format_ == log_format::json ? core::escape_style::json : core::escape_style::lines);
}

}  // namespace mqb::host
