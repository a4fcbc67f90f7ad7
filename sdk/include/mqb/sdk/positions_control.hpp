// The requests and responses of the control `positions`, with which an output that has lost commits makes its input go back.
#pragma once

#include <mqb/base/hex.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/skip_reports.hpp>

#include <span>

namespace mqb::sdk {

inline constexpr std::string_view positions_control = "positions";

// The last message of a log that an output has committed. It is kept outside the target.
struct commit_mark {
    friend bool operator==(const commit_mark&, const commit_mark&) = default;

    std::string output{};
    std::string log{};  // without its reader
    std::string incarnation{};
    log_position origin{};  // the output has never written a message that ends at or below it
    log_position end{};
    std::uint64_t time_ms = 0;  // of the commit, since 1970
    std::string note{};         // only the output reads it
};

// The target lacks messages that end in (begin, end]. An empty incarnation stands for the current one.
struct position_gap {
    friend bool operator==(const position_gap&, const position_gap&) = default;

    std::string log{};
    std::string incarnation{};
    log_position begin{};
    log_position end{};
};

struct position_report {
    std::vector<commit_mark> marks{};
    std::vector<position_gap> gaps{};
    // From the host to an output.
    bool is_rewound = false;  // the input will deliver the gaps again
    bool is_start = false;    // nothing has been received yet
    bool is_dry_run = false;  // and nothing will be
    // From an input, and on to the outputs at the start: it begins with a copy of its whole source, so earlier marks are void.
    bool is_full_copy = false;
    // From an output with gaps, for the operator.
    std::string loss{};
    std::string obstacle{};  // why going back would not help; usually empty
    std::string remedy{};
};

namespace detail {

// Names are any bytes, and JSON is UTF-8.
inline std::string percent_encoded(std::string_view bytes) {
    std::string text;
    base::append_percent_encoded(text, bytes, [](char letter) { return letter >= ' ' && letter <= '~' && letter != '%'; });
    return text;
}

inline void begin_report_item(std::string& json) {
    if (json.back() != '{' && json.back() != '[') json += ',';
}

inline void append_report_text(std::string& json, std::string_view name, std::string_view text) {
    if (text.empty()) return;
    begin_report_item(json);
    append_json_text(json, name);
    json += ':';
    append_json_text(json, text);
}

inline void append_mark(std::string& json, const commit_mark& mark) {
    begin_report_item(json);
    json += '{';
    append_report_text(json, "output", percent_encoded(mark.output));
    append_report_text(json, "log", percent_encoded(mark.log));
    append_report_text(json, "incarnation", percent_encoded(mark.incarnation));
    append_report_text(json, "origin", position_text(mark.origin));
    append_report_text(json, "end", position_text(mark.end));
    append_report_text(json, "time_ms", std::to_string(mark.time_ms));
    append_report_text(json, "note", percent_encoded(mark.note));
    json += '}';
}

inline void append_gap(std::string& json, const position_gap& gap) {
    begin_report_item(json);
    json += '{';
    append_report_text(json, "log", percent_encoded(gap.log));
    append_report_text(json, "incarnation", percent_encoded(gap.incarnation));
    append_report_text(json, "begin", position_text(gap.begin));
    append_report_text(json, "end", position_text(gap.end));
    json += '}';
}

// Reads the members of one object. Errors: json_error.
class report_fields {
public:
    explicit report_fields(const json_value& object) : object_(object) {
        if (!object.is(json_kind::object)) throw json_error("expected an object", 0);
    }
    [[nodiscard]] const json_value& member(std::string_view name) const {
        const json_value* const found = object_.find(name);
        return found != nullptr ? *found : absent_;
    }
    [[nodiscard]] std::string bytes(std::string_view name) const {
        std::string result;
        std::string_view rest = member(name).text;
        for (std::size_t sign = rest.find('%'); sign != std::string_view::npos; sign = rest.find('%')) {
            const std::string byte = base::from_hex(rest.substr(sign + 1, 2)).value_or("");
            if (byte.empty()) throw json_error("expected two hexadecimal digits", sign);
            result.append(rest.substr(0, sign)).append(byte);
            rest.remove_prefix(sign + 3);
        }
        return result.append(rest);
    }
    [[nodiscard]] log_position position(std::string_view name) const {
        const std::string_view text = member(name).text;
        const std::size_t dash = text.find('-');
        if (dash == std::string_view::npos) return number_in(text);
        return {number_in(text.substr(0, dash)), number_in(text.substr(dash + 1))};
    }
    [[nodiscard]] std::uint64_t number(std::string_view name) const { return number_in(member(name).text); }

private:
    static std::uint64_t number_in(std::string_view text) {
        std::uint64_t number = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
        if (error != std::errc() || end != text.data() + text.size()) throw json_error("expected a number", 0);
        return number;
    }

    const json_value& object_;
    json_value absent_;
};

inline position_report read_report(const report_fields& fields) {
    position_report report;
    for (const json_value& item : fields.member("marks").items) {
        const report_fields mark(item);
        report.marks.push_back({mark.bytes("output"), mark.bytes("log"), mark.bytes("incarnation"), mark.position("origin"),
                                mark.position("end"), mark.number("time_ms"), mark.bytes("note")});
    }
    for (const json_value& item : fields.member("gaps").items) {
        const report_fields gap(item);
        report.gaps.push_back({gap.bytes("log"), gap.bytes("incarnation"), gap.position("begin"), gap.position("end")});
    }
    report.is_rewound = fields.member("rewound").boolean;
    report.is_start = fields.member("start").boolean;
    report.is_dry_run = fields.member("dry_run").boolean;
    report.is_full_copy = fields.member("full_copy").boolean;
    report.loss = fields.member("loss").text;
    report.obstacle = fields.member("obstacle").text;
    report.remedy = fields.member("remedy").text;
    return report;
}

}  // namespace detail

// One line of JSON.
inline std::string encode_report(const position_report& report) {
    std::string json = R"({"marks":[)";
    for (const commit_mark& mark : report.marks) detail::append_mark(json, mark);
    json += R"(],"gaps":[)";
    for (const position_gap& gap : report.gaps) detail::append_gap(json, gap);
    json += ']';
    if (report.is_rewound) json += R"(,"rewound":true)";
    if (report.is_start) json += R"(,"start":true)";
    if (report.is_dry_run) json += R"(,"dry_run":true)";
    if (report.is_full_copy) json += R"(,"full_copy":true)";
    detail::append_report_text(json, "loss", report.loss);
    detail::append_report_text(json, "obstacle", report.obstacle);
    detail::append_report_text(json, "remedy", report.remedy);
    json += '}';
    return json;
}

// Nothing: the text is not a report.
inline std::optional<position_report> decode_report(std::string_view json) {
    json_limits limits;
    limits.values = 1U << 20U;
    try {
        const json_value document = parse_json(json, limits);
        return detail::read_report(detail::report_fields(document));
    } catch (const json_error&) { return std::nullopt; }
}

// For an input that stores marks. Keeps the newest one of each output and log, for the outputs that have written last.
inline void merge_marks(std::vector<commit_mark>& kept, std::span<const commit_mark> newer) {
    constexpr std::ptrdiff_t max_marks_per_log = 8;
    for (const commit_mark& mark : newer) {
        const auto is_same = [&](const commit_mark& other) { return other.output == mark.output && other.log == mark.log; };
        const auto known = std::ranges::find_if(kept, is_same);
        if (known != kept.end() && known->time_ms > mark.time_ms && known->end >= mark.end) continue;
        if (known != kept.end()) kept.erase(known);
        if (std::ranges::count(kept, mark.log, &commit_mark::log) >= max_marks_per_log)
            kept.erase(std::ranges::find(kept, mark.log, &commit_mark::log));
        kept.push_back(mark);
    }
}

}  // namespace mqb::sdk
