#include "host/tools/try/sample_parser.hpp"

#include "core/middlewares/json_view.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>
#include <stdexcept>

namespace mqb::host {

namespace {

using core::expressions::json_document;
using sample_records = std::vector<std::string_view>;

constexpr std::size_t max_sample_entries = 4096;

// The size of the object or array at the start of the text, by its brackets alone. All of the text if they are not closed.
std::size_t bracketed_size(std::string_view text) {
    std::size_t depth = 0;
    bool is_in_string = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '"') is_in_string = !is_in_string;
        if (is_in_string && text[i] == '\\') ++i;
        if (is_in_string) continue;
        if (text[i] == '{' || text[i] == '[') ++depth;
        if ((text[i] == '}' || text[i] == ']') && --depth == 0) return i + 1;
    }
    return text.size();
}

bool starts_with_bracket(std::string_view text) { return text.starts_with('{') || text.starts_with('['); }

sample_records nonblank_lines(std::string_view text, std::size_t limit) {
    sample_records lines;
    while (!text.empty() && lines.size() < limit) {
        const std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        if (!base::trim(line).empty()) lines.push_back(line);
    }
    return lines;
}

// Stops at the first invalid value, and then sets `problem`.
sample_records json_values(std::string_view text, std::size_t limit, std::string& problem) {
    sample_records values;
    json_document document;
    for (std::string_view rest = base::trim(text); !rest.empty() && values.size() < limit;) {
        const std::string_view value = rest.substr(0, starts_with_bracket(rest) ? bracketed_size(rest) : rest.find('\n'));
        if (const std::string_view fault = document.read(value); !fault.empty()) {
            const std::size_t offset = static_cast<std::size_t>(value.data() - text.data()) + document.fault_offset();
            problem = "line " + std::to_string(1 + std::ranges::count(text.substr(0, offset), '\n')) + " is not valid JSON: ";
            problem.append(fault).append("; correct it, or pass --format lines to take each line as it is");
            break;
        }
        values.push_back(value);
        rest = base::trim(rest.substr(value.size()));
    }
    return values;
}

sample_records records_of(std::string_view text, sample_layout layout, std::size_t limit) {
    sample_records lines = nonblank_lines(text, limit);
    if (layout == sample_layout::lines || lines.empty()) return lines;
    std::string problem;
    sample_records values = json_values(text, limit, problem);
    if (!problem.empty()) {
        // In JSON Lines, a malformed line is a message whose fate is of interest.
        const bool starts_as_lines = !values.empty() && values.front() == base::trim(lines.front());
        const bool is_indented = base::trim(lines.front(), "[{ \t").empty();
        if (is_indented || (layout == sample_layout::json && !starts_as_lines)) throw std::invalid_argument(problem);
        return lines;
    }
    const bool is_one_array = values.front().starts_with('[') && values.front() == base::trim(text);
    if (!is_one_array || (layout == sample_layout::json_lines && lines.size() == 1)) return values;
    json_document array;
    (void)array.read(values.front());
    sample_records elements;
    array.each_element(0, [&](std::uint32_t place) {
        if (elements.size() < limit) elements.push_back(array.raw(place));
    });
    return elements;
}

bool is_preview(const core::json_view& record) {
    const auto metadata = record.find("metadata");
    const bool has_payload = record.find("payload") || record.find("payload_base64");
    return has_payload && record.find("id") && record.find("size") && metadata && metadata->is_list();
}

std::string member_text(const core::json_view& object, std::string_view key) {
    const auto member = object.find(key);
    if (!member) throw std::invalid_argument('"' + std::string{key} + "\" is missing in a metadata entry");
    return member->is_text() ? member->text() : member->json();
}

written_message message_in_preview(const core::json_view& record) {
    if (const auto truncated = record.find("truncated"); truncated && truncated->is_true())
        throw std::invalid_argument("its payload is truncated; capture it again with a larger --max-bytes");
    written_message message;
    message.id = member_text(record, "id");
    if (record.find_value("payload")) message.payload = member_text(record, "payload");
    if (record.find_value("payload_base64")) message.payload = bytes_from_base64(member_text(record, "payload_base64"));
    const std::vector<core::json_view> entries = record.find("metadata")->elements();
    if (entries.size() > max_sample_entries) throw std::invalid_argument("it has more than 4096 metadata entries");
    for (const core::json_view& entry : entries)
        message.set({member_text(entry, "key"), member_text(entry, "value"), entry.find("type") ? member_text(entry, "type") : "text"});
    (void)to_message(message);
    return message;
}

written_message message_in(std::string_view text) {
    json_document document;
    if (!document.read(text).empty()) return {std::string{text}};
    core::expressions::arena memory{SIZE_MAX};
    const core::json_view record{document, document.at(0), memory};
    return is_preview(record) ? message_in_preview(record) : written_message{std::string{text}};
}

}  // namespace

std::vector<written_message> parse_sample(std::string_view text, sample_layout layout, std::size_t limit) {
    std::vector<written_message> messages;
    for (const std::string_view record : records_of(text, layout, limit)) {
        try {
            messages.push_back(layout == sample_layout::lines ? written_message{std::string{record}} : message_in(record));
        } catch (const std::invalid_argument& error) {
            throw std::invalid_argument("message " + std::to_string(messages.size() + 1) + ": " + error.what());
        }
    }
    return messages;
}

}  // namespace mqb::host
