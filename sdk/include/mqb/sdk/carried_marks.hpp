// The text in which an input keeps the marks of its outputs in the source.
#pragma once

#include <mqb/sdk/positions_control.hpp>

namespace mqb::sdk {

// Empty if another program has written the text.
inline std::vector<commit_mark> carried_marks(std::string_view text) { return decode_report(text).value_or(position_report{}).marks; }

// Drops the oldest marks to stay within `max_bytes`.
inline std::string carried_text(std::vector<commit_mark> marks, std::size_t max_bytes) {
    position_report report;
    report.marks = std::move(marks);
    std::ranges::sort(report.marks, {}, &commit_mark::time_ms);
    while (!report.marks.empty()) {
        std::string encoded = encode_report(report);
        if (encoded.size() <= max_bytes) return encoded;
        const auto kept = static_cast<std::ptrdiff_t>(report.marks.size() * max_bytes / encoded.size());
        report.marks.erase(report.marks.begin(), report.marks.end() - kept);
    }
    return {};
}

inline std::string with_carried_marks(std::string_view text, std::span<const commit_mark> newer, std::size_t max_bytes) {
    std::vector<commit_mark> marks = carried_marks(text);
    merge_marks(marks, newer);
    return carried_text(std::move(marks), max_bytes);
}

}  // namespace mqb::sdk
