#include "host/server/routes/table_status.hpp"

#include "core/tables/table_report.hpp"
#include "core/text/controls.hpp"
#include "core/text/lenient_json.hpp"
#include "host/state/utf8.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace lenient = core::lenient;
namespace table_report = core::table_report;

namespace {

void scrub_reason(boost::json::value& subject, const scrubber& clean) {
    if (subject.is_object()) subject.get_object()["reason"] = clean.clean(lenient::text(subject, "reason"));
}

std::string table_line(const std::string& route, const boost::json::value& table, const std::string& state) {
    std::string line = fmt::format("{}: the table {} is {}", route, table_report::name(table), state);
    if (const std::string progress = table_progress(table); !progress.empty()) line += " (" + progress + ')';
    if (const std::string reason = lenient::text(table, "reason"); !reason.empty()) line += ": " + reason;
    return core::escaped_controls(line, core::escape_style::line) + '\n';
}

}  // namespace

std::string tables_json(const std::string& report, const scrubber& clean) {
    const boost::json::value parsed = lenient::parse(report);
    boost::json::array tables;
    for (const boost::json::value& table : lenient::items(parsed, "tables")) {
        boost::json::object shown;
        for (const char* const key : {"schema", "table", "state", "reason", "target", "pass", "rows_read", "rows_expected", "result"})
            if (const boost::json::value& value = lenient::member(table, key); !value.is_null()) shown[key] = value;
        if (boost::json::value* const result = shown.if_contains("result")) scrub_reason(*result, clean);
        scrub_reason(tables.emplace_back(std::move(shown)), clean);
    }
    if (tables.empty()) return {};
    const std::string text = boost::json::serialize(tables);
    return state::storable_text(text, text.size() * 3);
}

std::string table_progress(const boost::json::value& table) {
    const std::uint64_t read = lenient::number(table, "rows_read");
    const std::uint64_t expected = lenient::number(table, "rows_expected");
    if (read == 0) return {};
    return expected < read ? fmt::format("{} rows", read) : fmt::format("{} of about {} rows", read, expected);
}

std::string table_lines(const std::string& route, const boost::json::value& status) {
    constexpr std::size_t max_lines_per_state = 20;
    std::vector<std::string> counts;
    std::string lines;
    for (const std::string_view state : table_report::states) {
        std::string words{state};
        std::ranges::replace(words, '_', ' ');
        std::size_t count = 0;
        for (const boost::json::value& table : lenient::items(status, "tables")) {
            if (lenient::text(table, "state") != state) continue;
            ++count;
            if (state != "in_step" && count <= max_lines_per_state) lines += table_line(route, table, words);
        }
        if (count != 0) counts.push_back(fmt::format("{} {}", count, words));
    }
    return counts.empty() ? "" : fmt::format("{}: tables: {}\n{}", route, fmt::join(counts, ", "), lines);
}

}  // namespace mqb::host
