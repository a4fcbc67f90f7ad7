#include "host/tools/try/report_printer.hpp"

#include "core/steps/step_place.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/utf8.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/try/message_changes.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include <unistd.h>

namespace mqb::host {

namespace {

constexpr std::size_t max_detail_bytes = 400;
constexpr std::size_t max_detail_lines = 20;

const char* result_name(step_result result) {
    constexpr std::array names{"received", "created", "held",   "replaced",          "routed",   "changed", "unchanged",
                               "skipped",  "dropped", "failed", "failed_and_passed", "delivered"};
    return names.at(static_cast<std::size_t>(result));
}

std::string history_number(const message_history& history) { return fmt::format("{}", fmt::join(history.number, ".")); }
std::string valid_utf8(std::string_view text) { return state::storable_text(text, 3 * text.size()); }
std::string terminal_line(std::string_view text) { return valid_utf8(harmless(text)); }

std::string step_label(const step_record& step) {
    return terminal_line(step.path + ' ' + step.type + (step.name.empty() ? "" : " \"" + step.name + '"'));
}

// Without the step's type and place, which the line shows anyway.
std::string_view bare_reason(const step_record& step) {
    std::string_view reason = step.reason;
    if (reason.starts_with(step.type + ": ")) reason.remove_prefix(step.type.size() + 2);
    if (reason.find(" at " + step.path + ", ") != std::string_view::npos) reason = reason.substr(0, core::step_place_start(reason));
    return reason;
}

std::string step_verdict(const step_record& step) {
    std::string text = step.result == step_result::failed_and_passed ? "failed, and was passed on" : result_name(step.result);
    if (step.result == step_result::skipped) text += ": `when` is false";
    if (step.result == step_result::dropped) text += ": " + terminal_line(bare_reason(step));
    if (!step.reason.empty() && !step.source.empty()) text += " (" + terminal_line(step.source) + ')';
    switch (step.result) {
        case step_result::failed:
        case step_result::failed_and_passed: return coloured(text, colour::red, STDOUT_FILENO);
        case step_result::dropped: return coloured(text, colour::yellow, STDOUT_FILENO);
        case step_result::delivered: return coloured(text, colour::green, STDOUT_FILENO);
        default: return text;
    }
}

std::vector<std::string> step_details(const step_record& step, bool is_full) {
    std::vector<std::string> lines = step.log;
    lines.insert(lines.end(), step.notes.begin(), step.notes.end());
    if (step.result != step_result::dropped && !step.reason.empty()) lines.emplace_back(bare_reason(step));
    if (!step.after) return lines;
    const bool is_first = step.result == step_result::received || step.result == step_result::created;
    const bool has_changed = !is_first && step.after != step.before;
    if (has_changed) append_changes(step.before, *step.after, lines);
    if (!is_first && step.result != step_result::delivered && !(is_full && has_changed)) return lines;
    lines.push_back(payload_line(*step.after));
    if (is_first || is_full)
        for (const written_entry& entry : step.after->metadata) lines.push_back(metadata_line(entry));
    return lines;
}

void shorten_details(std::vector<std::string>& lines) {
    if (const std::size_t count = lines.size(); count > max_detail_lines + 1) {
        lines.resize(max_detail_lines);
        lines.push_back(fmt::format("… ({} more lines with --full)", count - max_detail_lines));
    }
    for (std::string& line : lines) {
        if (line.size() <= max_detail_bytes) continue;
        const std::size_t end = base::utf8_prefix(line, max_detail_bytes).size();
        line = fmt::format("{}… ({} more bytes with --full)", line.substr(0, end), line.size() - end);
    }
}

std::string outcome_totals(const try_report& report) {
    std::map<std::string, std::size_t> counts;
    for (const message_history& history : report.messages)
        if (!history.outcome.empty()) ++counts[history.outcome];
    std::string text;
    for (const auto& [outcome, count] : counts) text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, outcome);
    return terminal_line(report.route + ": " + text);
}

boost::json::object step_json(const step_record& step) {
    boost::json::object object{{"path", step.path}, {"name", step.name}, {"type", step.type}, {"result", result_name(step.result)}};
    if (!step.source.empty()) object["source"] = valid_utf8(step.source);
    if (!step.reason.empty()) object["reason"] = valid_utf8(step.reason);
    if (!step.log.empty()) object["log"] = valid_utf8(fmt::format("{}", fmt::join(step.log, "\n")));
    if (!step.notes.empty()) object["notes"] = valid_utf8(fmt::format("{}", fmt::join(step.notes, "\n")));
    if (!step.after) return object;
    if (!step.after->payload)
        object["payload"] = nullptr;
    else if (base::is_utf8(*step.after->payload))
        object["payload"] = *step.after->payload;
    else
        object["payload_base64"] = state::base64(*step.after->payload);
    boost::json::array& metadata = object["metadata"].emplace_array();
    for (const written_entry& entry : step.after->metadata)
        metadata.push_back(boost::json::object{{"key", valid_utf8(entry.key)}, {"type", entry.type}, {"value", entry.value}});
    return object;
}

}  // namespace

std::string try_report_text(const try_report& report, bool is_full) {
    std::size_t width = 0;
    for (const message_history& history : report.messages)
        for (const step_record& step : history.steps) width = std::max(width, step_label(step).size());
    std::string text;
    for (const message_history& history : report.messages) {
        const std::string heading = "message " + history_number(history) + (history.outcome.empty() ? "" : ": ") + history.outcome;
        text += coloured(terminal_line(heading), colour::bold, STDOUT_FILENO) + '\n';
        for (const step_record& step : history.steps) {
            text += fmt::format("  {:{}}  {}\n", step_label(step), width, step_verdict(step));
            std::vector<std::string> details = step_details(step, is_full);
            if (!is_full) shorten_details(details);
            for (const std::string& line : details) text += "      " + terminal_line(line) + '\n';
        }
        text += '\n';
    }
    for (const std::string& warning : report.warnings)
        text += coloured("warning: ", colour::yellow, STDOUT_FILENO) + terminal_line(warning) + '\n';
    if (!report.error.empty()) text += coloured(terminal_line(report.error), colour::red, STDOUT_FILENO) + '\n';
    return text + outcome_totals(report) + '\n';
}

std::string try_report_json(const try_report& report) {
    boost::json::object document;
    document["route"] = report.route;
    boost::json::array& messages = document["messages"].emplace_array();
    for (const message_history& history : report.messages) {
        boost::json::object message{{"number", history_number(history)}, {"outcome", nullptr}};
        if (!history.outcome.empty()) message["outcome"] = history.outcome;
        boost::json::array& steps = message["steps"].emplace_array();
        for (const step_record& step : history.steps) steps.push_back(step_json(step));
        messages.push_back(std::move(message));
    }
    boost::json::array& warnings = document["warnings"].emplace_array();
    for (const std::string& warning : report.warnings) warnings.emplace_back(valid_utf8(warning));
    document["error"] = nullptr;
    if (!report.error.empty()) document["error"] = valid_utf8(report.error);
    return with_escaped_controls(boost::json::serialize(document)) + '\n';
}

}  // namespace mqb::host
