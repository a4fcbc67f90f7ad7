#include "host/server/routes/report.hpp"

#include "core/text/controls.hpp"
#include "host/config/scalar.hpp"
#include "host/server/logs/patient_write.hpp"
#include "host/server/routes/table_status.hpp"
#include "host/state/letter_json.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>

#include <unistd.h>
#include <algorithm>
#include <array>
#include <cstdio>
#include <optional>
#include <vector>

namespace mqb::host {

namespace {

struct column {
    const char* name;
    std::uint64_t core::ledger_totals::*value;
    bool is_always_shown;
};
constexpr std::array columns{column{"received", &core::ledger_totals::received, true},
                             column{"delivered", &core::ledger_totals::delivered, true},
                             column{"replied", &core::ledger_totals::replied, false},
                             column{"filtered", &core::ledger_totals::filtered, false},
                             column{"duplicate", &core::ledger_totals::duplicate, false},
                             column{"discarded", &core::ledger_totals::discarded, false},
                             column{"dead_lettered", &core::ledger_totals::dead_lettered, false},
                             column{"postponed", &core::ledger_totals::postponed, false},
                             column{"rejected", &core::ledger_totals::rejected, false},
                             column{"nacked", &core::ledger_totals::nacked, false},
                             column{"returned", &core::ledger_totals::returned, false},
                             column{"in_flight", &core::ledger_totals::in_flight, true}};

std::string seconds_text(double seconds) {
    char text[32];
    std::snprintf(text, sizeof text, "%.3f", seconds);
    return text;
}

std::string time_or_null(std::optional<std::chrono::system_clock::time_point> at) {
    if (!at) return "null";
    const auto ns = std::chrono::duration_cast<std::chrono::nanoseconds>(at->time_since_epoch()).count();
    return config::json_string(state::rfc3339(static_cast<std::uint64_t>(ns)));
}

std::string counters_json(const core::route_snapshot& of) {
    std::string out, counts;
    for (const column& c : columns)
        if (c.value != &core::ledger_totals::postponed || of.totals.postponed != 0)
            out += ",\"" + std::string{c.name} + "\":" + std::to_string(of.totals.*c.value);
    for (const auto& [name, count] : of.counts)
        counts += (counts.empty() ? "" : ",") + config::json_string(name) + ':' + std::to_string(count);
    return counts.empty() ? out : out + ",\"counts\":{" + counts + '}';
}

void add_point_counts(const std::vector<core::point_summary>& from, std::vector<core::point_summary>& to) {
    if (to.empty()) {
        to = from;
        return;
    }
    if (!are_same_points(from, to)) return;
    for (std::size_t i = 0; i < to.size(); ++i) {
        to[i].counts.received += from[i].counts.received;
        to[i].counts.passed += from[i].counts.passed;
        to[i].counts.skipped += from[i].counts.skipped;
        to[i].counts.dropped += from[i].counts.dropped;
        to[i].counts.failed += from[i].counts.failed;
    }
}

}  // namespace

bool are_same_points(std::span<const core::point_summary> first, std::span<const core::point_summary> second) {
    return std::ranges::equal(first, second, [](const core::point_summary& left, const core::point_summary& right) {
        return left.path == right.path && left.name == right.name && left.type == right.type;
    });
}

std::string on_one_line(std::string text) {
    std::replace_if(
        text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7F; }, ' ');
    return core::escaped_controls(text);
}

std::string aligned(const std::vector<std::vector<std::string>>& rows, std::size_t texts) {
    std::vector<std::size_t> widths(rows.front().size());
    for (const auto& row : rows)
        for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], base::count_characters(row[i]));
    std::string out;
    for (const auto& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            const std::string blanks(widths[i] - base::count_characters(row[i]), ' ');
            const bool is_text = i < texts;
            out += is_text ? row[i] + (i + 1 < row.size() ? blanks + "  " : "") : blanks + row[i] + (i + 1 < row.size() ? "  " : "");
        }
        out += '\n';
    }
    return out;
}

void add_counters(const core::route_snapshot& from, core::route_snapshot& to) {
    for (const column& c : columns) to.totals.*c.value += from.totals.*c.value;
    for (const auto& [name, count] : from.counts) to.counts[name] += count;
    add_point_counts(from.points, to.points);
    to.seconds += from.seconds;
    to.has_connected |= from.has_connected;
}

bool route_report::is_clean() const noexcept {
    const core::ledger_totals& t = snapshot.totals;
    return snapshot.state != core::route_state::failed && t.is_exact() && t.returned == returned_earlier && t.in_flight == 0;
}

std::string table(std::span<const route_report> routes, const scrubber& clean) {
    std::vector<std::vector<std::string>> rows{{"route", "state"}};
    const auto is_shown = [&](const column& c) {
        return c.is_always_shown ||
               std::any_of(routes.begin(), routes.end(), [&](const route_report& r) { return r.snapshot.totals.*c.value != 0; });
    };
    for (const route_report& r : routes) rows.push_back({on_one_line(r.name), std::string{r.state_text()}});
    for (const column& c : columns) {
        if (!is_shown(c)) continue;
        rows[0].emplace_back(c.name);
        for (std::size_t i = 0; i < routes.size(); ++i) rows[i + 1].push_back(std::to_string(routes[i].snapshot.totals.*c.value));
    }
    rows[0].emplace_back("seconds");
    for (std::size_t i = 0; i < routes.size(); ++i) rows[i + 1].push_back(seconds_text(routes[i].snapshot.seconds));
    std::string out = aligned(rows, 2);
    for (const route_report& r : routes)
        for (const auto& [name, count] : r.snapshot.counts) out += on_one_line(r.name + ": " + name + ' ' + std::to_string(count)) + '\n';
    for (const route_report& r : routes)
        if (!r.snapshot.cause.empty()) out += on_one_line(r.name + ": " + clean.clean(r.snapshot.cause)) + '\n';
    return out;
}

std::string summary_of(const route_report& route, const scrubber& clean) {
    using config::json_string;
    const core::route_snapshot& s = route.snapshot;
    std::string out = "{\"state\":" + json_string(route.state_text()) + counters_json(s) + ",\"seconds\":" + seconds_text(s.seconds);
    if (route.skipped != 0) out += ",\"skipped\":" + std::to_string(route.skipped);
    if (!s.cause.empty()) out += ",\"cause\":" + json_string(clean.clean(s.cause));
    return out + '}';
}

void print_final_report(std::span<const route_report> routes, const scrubber& clean, line_logger& log) {
    if (log.format() != log_format::json) return void(write_within(STDERR_FILENO, table(routes, clean), std::chrono::seconds{1}));
    for (const route_report& route : routes) log.write_summary(route.name, summary_of(route, clean));
}

std::string summary_json(std::span<const route_report> routes, const scrubber& clean) {
    std::string out = "{\"routes\":{";
    for (std::size_t i = 0; i < routes.size(); ++i)
        out += (i == 0 ? "" : ",") + config::json_string(routes[i].name) + ':' + summary_of(routes[i], clean);
    return out + "}}\n";
}

namespace {
std::string warnings_json(const std::vector<recent_warning>& warnings) {
    if (warnings.empty()) return {};
    std::string texts, times;
    for (const recent_warning& warning : warnings) {
        const char* const separator = texts.empty() ? "" : ",";
        texts += separator + config::json_string(warning.text);
        times += separator + time_or_null(warning.last_time);
    }
    return ",\"warnings\":[" + texts + "],\"warning_times\":[" + times + ']';
}

std::string limits_json(const route_report& route) {
    using config::json_string;
    if (route.state_text() != "running" && route.state_text() != "draining") return {};
    std::string parts;
    for (const core::limiting_part& part : route.snapshot.limits) {
        if (!parts.empty()) parts += ',';
        parts += "{\"kind\":" + json_string(part.kind) + ",\"path\":" + json_string(part.path) + ",\"type\":" + json_string(part.type) +
                 ",\"percent\":" + std::to_string(part.percent) + '}';
    }
    return parts.empty() ? "" : ",\"limited_by\":[" + parts + ']';
}

std::string points_json(const std::vector<core::point_summary>& points, const scrubber& clean) {
    using config::json_string;
    std::string entries;
    for (const auto& [path, name, type, counts] : points) {
        if (!entries.empty()) entries += ',';
        entries += fmt::format(R"({{"path":{},"name":{},"type":{},"received":{},"passed":{},"skipped":{},"dropped":{},"failed":{}}})",
                               json_string(clean.clean(path)), json_string(name), json_string(type), counts.received, counts.passed,
                               counts.skipped, counts.dropped, counts.failed);
    }
    return entries.empty() ? "" : ",\"points\":[" + entries + ']';
}

std::string stall_json(const std::optional<core::route_stall>& stall, const scrubber& clean, std::chrono::system_clock::time_point now) {
    using config::json_string;
    if (!stall) return "null";
    const bool has_message = !stall->message_id.empty();
    const auto age = std::chrono::floor<std::chrono::seconds>(now - stall->since);
    return fmt::format(
        R"({{"waits_for":"{}","since":{},"seconds":{},"error":{},"message_id":{},"message_size":{},"remedy":{},"can_skip":{}}})",
        to_text(stall->waits_for), time_or_null(stall->since), std::max<std::int64_t>(age.count(), 0),
        stall->error.empty() ? "null" : json_string(clean.clean(stall->error)), has_message ? json_string(stall->message_id) : "null",
        has_message ? std::to_string(stall->message_size) : "null", json_string(clean.clean(stall->remedy)), stall->can_skip);
}

std::string health_json(const health_verdict& health, const scrubber& clean) {
    using config::json_string;
    return fmt::format(R"({{"value":"{}","needs_attention":{},"since":{},"reason":{},"error":{}}})", health_name(health.value),
                       health.needs_attention, time_or_null(health.since), json_string(health.reason),
                       health.error.empty() ? "null" : json_string(clean.clean(health.error)));
}

// The members that most routes lack.
std::string circumstances_json(const route_report& route) {
    const core::route_state state = route.snapshot.state;
    const bool can_pause = state != core::route_state::paused && !core::is_final(state);
    std::string members;
    if (route.is_paused_by_operator && can_pause) members += R"(,"pause_requested":true)";
    if (!route.snapshot.has_connected) members += R"(,"never_connected":true)";
    if (!route.replay_of.empty()) members += R"(,"replay_of":)" + config::json_string(route.replay_of);
    return members;
}

std::string lag_json(const std::optional<core::source_lag>& lag) {
    if (!lag) return "null";
    std::string out;
    const auto add = [&](const char* unit, const std::optional<std::uint64_t>& n) {
        if (n) out += (out.empty() ? "{\"" : ",\"") + std::string{unit} + "\":" + std::to_string(*n);
    };
    add("messages", lag->messages);
    add("bytes", lag->bytes);
    return out + '}';
}
}  // namespace

std::string status_json(const host_facts& host, std::span<const route_report> routes, const scrubber& clean,
                        std::chrono::system_clock::time_point now) {
    using config::json_string;
    std::string out = "{\"host\":{\"pid\":" + std::to_string(host.process) + ",\"version\":" + json_string(host.version) +
                      ",\"since\":" + time_or_null(host.since) + ",\"now\":" + time_or_null(now) + "},\"routes\":{";
    for (std::size_t i = 0; i < routes.size(); ++i) {
        const core::route_snapshot& s = routes[i].snapshot;
        out += (i == 0 ? "" : ",") + json_string(routes[i].name) + ":{\"state\":" + json_string(routes[i].state_text()) +
               ",\"since\":" + time_or_null(s.since) + ",\"cause\":" + (s.cause.empty() ? "null" : json_string(clean.clean(s.cause))) +
               ",\"next_try\":" + time_or_null(s.next_try) + ",\"lag\":" + lag_json(s.lag) +
               ",\"in_flight_bytes\":" + std::to_string(s.in_flight_bytes) + counters_json(s);
        out += ",\"stall\":" + stall_json(s.stall, clean, now);
        out += ",\"health\":" + health_json(routes[i].health, clean) + circumstances_json(routes[i]);
        if (!routes[i].waiting.empty()) out += ",\"waiting\":" + routes[i].waiting;
        if (const std::string tables = tables_json(routes[i].tables, clean); !tables.empty()) out += ",\"tables\":" + tables;
        out += limits_json(routes[i]) + warnings_json(routes[i].warnings);
        if (s.is_idle) out += ",\"idle\":true";
        if (!routes[i].guarantee.empty()) out += ",\"guarantee\":" + json_string(clean.clean(routes[i].guarantee));
        out += points_json(s.points, clean) + '}';
    }
    return out + "}}";
}

}  // namespace mqb::host
