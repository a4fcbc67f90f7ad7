#include "host/tools/verify/listing.hpp"

#include "core/tables/table_report.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/scalar.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/routes/report.hpp"
#include "host/tools/common/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include <unistd.h>
#include <algorithm>
#include <iostream>

namespace mqb::host {

namespace lenient = core::lenient;
namespace table_report = core::table_report;

namespace {

constexpr std::array verified_counts{"rows", "missing", "extra", "different", "in_flight", "kept"};

// A report omits default values.
std::string reported_word(const boost::json::value& object, std::string_view key, const char* standard) {
    const std::string word = lenient::text(object, key);
    return word.empty() ? standard : word;
}

const boost::json::array& listed_rows(const verified_table& table) {
    return lenient::items(lenient::member(table.report, "result"), "listed");
}

std::string difference_lines(const verified_table& table, const scrubber& clean) {
    constexpr std::size_t max_lines = 20;
    const std::string name = harmless(table_report::name(table.report));
    const std::size_t shown = std::min(listed_rows(table).size(), max_lines);
    std::string lines;
    for (const boost::json::value& row : std::span{listed_rows(table).data(), shown}) {
        std::string line = reported_word(row, "what", "missing") + ' ' + lenient::text(row, "key");
        std::vector<std::string> columns;
        for (const boost::json::value& column : lenient::items(row, "columns"))
            if (column.is_string()) columns.emplace_back(column.get_string());
        if (!columns.empty()) line += fmt::format(" in {}", fmt::join(columns, ", "));
        lines += fmt::format("{}: {}\n", name, harmless(line));
    }
    const std::uint64_t total = table.count("missing") + table.count("extra") + table.count("different");
    if (shown != 0 && total > shown) lines += fmt::format("{}: and {} more\n", name, total - shown);
    if (!table.reason.empty()) lines += fmt::format("{}: {}\n", name, harmless(clean.clean(table.reason)));
    for (const boost::json::value& saved : table.saved)
        lines += fmt::format(
            "{}: {} rows are saved in {}\n  to put them back, in place of the rows with their keys: {}\n  to discard them: {}\n", name,
            lenient::number(saved, "rows"), harmless(lenient::text(saved, "table")), harmless(lenient::text(saved, "restore")),
            harmless(lenient::text(saved, "remove")));
    return lines;
}

// The key is copied as text, because parsing would round its decimals.
std::string difference_json(const boost::json::value& row) {
    std::string key = lenient::text(row, "key");
    if (!lenient::parse(key).is_object()) key = config::json_string(key);
    return fmt::format(R"({{"what":{},"key":{},"columns":{}}})", config::json_string(reported_word(row, "what", "missing")), key,
                       boost::json::serialize(lenient::items(row, "columns")));
}

std::string verified_table_json(const verified_table& table, const scrubber& clean) {
    std::string members;
    for (const char* const key : {"schema", "table", "target"})
        members += fmt::format(R"("{}":{},)", key, config::json_string(lenient::text(table.report, key)));
    members +=
        fmt::format(R"("outcome":{},"reason":{},)", config::json_string(table.outcome), config::json_string(clean.clean(table.reason)));
    for (const char* const key : verified_counts) members += fmt::format(R"("{}":{},)", key, table.count(key));
    members += fmt::format(R"("saved":{},)", boost::json::serialize(table.saved));
    std::vector<std::string> rows;
    for (const boost::json::value& row : listed_rows(table)) rows.push_back(difference_json(row));
    return fmt::format(R"({{{}"listed":[{}]}})", members, fmt::join(rows, ","));
}

std::string verdict_line(const verified_mirror& mirror) {
    std::vector<std::string> counts;
    for (const char* const outcome : {"equal", "repaired", "different", "unknown"})
        if (const auto count = std::ranges::count(mirror.tables, outcome, &verified_table::outcome); count != 0)
            counts.push_back(fmt::format("{} {}", count, outcome));
    return fmt::format("{}: tables: {}\n", harmless(mirror.route), fmt::join(counts, ", "));
}

}  // namespace

verified_table::verified_table(boost::json::value entry) : report(std::move(entry)) {
    const boost::json::value& result = lenient::member(report, "result");
    outcome = reported_word(result, "outcome", "unknown");
    reason = lenient::text(result, "reason");
    saved = lenient::items(result, "saved");
    if (outcome == "unknown" && reason.empty()) reason = reported_word(report, "reason", "the target has not compared it");
}

std::uint64_t verified_table::count(std::string_view key) const { return lenient::number(lenient::member(report, "result"), key); }

int verified_mirror::exit_code() const {
    const auto is_error = [](const boost::json::value& finding) { return lenient::text(finding, "severity") == "error"; };
    if (!error.empty() || std::ranges::any_of(findings, is_error)) return exit_failed;
    if (std::ranges::count(tables, "different", &verified_table::outcome) != 0) return exit_different;
    return std::ranges::all_of(tables, &verified_table::ends_equal) ? exit_done : exit_failed;
}

std::string verification_text(const verified_mirror& mirror, const scrubber& clean) {
    if (mirror.tables.empty()) return {};
    std::vector<std::vector<std::string>> rows(1, {"table", "outcome"});
    rows.front().insert(rows.front().end(), verified_counts.begin(), verified_counts.end());
    std::string details;
    for (const verified_table& table : mirror.tables) {
        std::vector<std::string> row{harmless(table_report::name(table.report)), harmless(table.outcome)};
        for (const char* const key : verified_counts) row.push_back(std::to_string(table.count(key)));
        rows.push_back(std::move(row));
        details += difference_lines(table, clean);
    }
    for (const boost::json::value& finding : mirror.findings)
        details += harmless(reported_word(finding, "severity", "note") + ": " + clean.clean(lenient::text(finding, "text"))) + '\n';
    return aligned(rows, 2) + details + verdict_line(mirror);
}

std::string verification_json(const verified_mirror& mirror, const scrubber& clean) {
    std::string members = "\"route\":" + config::json_string(mirror.route);
    if (!mirror.load_route.empty()) members += ",\"load_route\":" + config::json_string(mirror.load_route);
    if (!mirror.error.empty()) members += ",\"error\":" + config::json_string(clean.clean(mirror.error));
    std::vector<std::string> tables;
    tables.reserve(mirror.tables.size());
    for (const verified_table& table : mirror.tables) tables.push_back(verified_table_json(table, clean));
    boost::json::array findings;
    for (const boost::json::value& finding : mirror.findings)
        findings.push_back(boost::json::object{{"severity", reported_word(finding, "severity", "note")},
                                               {"text", clean.clean(lenient::text(finding, "text"))}});
    return fmt::format(R"({{{},"tables":[{}],"findings":{}}})", members, fmt::join(tables, ","), boost::json::serialize(findings));
}

verify_progress::~verify_progress() {
    if (wants_colour(STDERR_FILENO)) std::cerr << "\r\x1b[K";
}

bool verify_progress::is_due() const {
    const std::chrono::milliseconds interval{wants_colour(STDERR_FILENO) ? 250 : 5000};
    return std::chrono::steady_clock::now() - last_shown_ >= interval;
}

void verify_progress::show(const std::string& text) {
    if (!is_due()) return;
    last_shown_ = std::chrono::steady_clock::now();
    const std::string line = harmless(route_ + ": " + text);
    // A line that wraps could not be overwritten.
    std::cerr << (wants_colour(STDERR_FILENO) ? "\x1b[?7l\x1b[K" + line + "\x1b[?7h\r" : line + '\n');
}

void verify_progress::show_tables(const std::string& text, const boost::json::value& report) {
    std::uint64_t read = 0;
    std::uint64_t expected = 0;
    for (const boost::json::value& table : lenient::items(report, "tables")) {
        read += lenient::number(table, "rows_read");
        expected += std::max(lenient::number(table, "rows_read"), lenient::number(table, "rows_expected"));
    }
    show(expected == 0 ? text : fmt::format("{}; read {} of about {} rows", text, read, expected));
}

}  // namespace mqb::host
