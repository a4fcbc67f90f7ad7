#include "host/tools/try/case_printer.hpp"

#include "core/expressions/dates.hpp"
#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"
#include "host/state/letter_json.hpp"
#include "host/tools/try/message_changes.hpp"
#include "host/tools/try/message_forms.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mqb::host {

namespace {

using yaml_lines = std::vector<std::string>;

std::string yaml_string(std::string_view text) {
    const auto needs_escape = [](unsigned char character) { return character < ' ' || character == '\''; };
    const bool suits_single_quotes = std::ranges::none_of(text, needs_escape) && with_escaped_controls(text) == text;
    if (suits_single_quotes && text.find('"') != std::string_view::npos) return fmt::format("'{}'", text);
    return with_escaped_controls(config::json_string(text));
}

// JSON is YAML, except for some escapes.
bool is_plain_yaml(const std::string& json) { return with_escaped_controls(json).find("\\u") == std::string::npos; }

void add_flow_map(yaml_lines& lines, std::string_view key, const yaml_lines& members) {
    if (!members.empty()) lines.push_back(fmt::format("{}: {{{}}}", key, fmt::join(members, ", ")));
}

void add_block(yaml_lines& lines, const std::string& key, const yaml_lines& content) {
    if (!content.empty()) lines.push_back(key + ':');
    for (const std::string& line : content) lines.push_back("  " + line);
}

void add_item(yaml_lines& lines, const yaml_lines& content) {
    if (content.empty()) lines.emplace_back("- {}");
    for (const std::string& line : content) lines.push_back((&line == content.data() ? "- " : "  ") + line);
}

std::string exact_payload(const written_message& message) {
    if (!message.payload) return "payload: null";
    if (base::is_utf8(*message.payload)) return "payload: " + yaml_string(*message.payload);
    return "payload_base64: " + yaml_string(state::base64(*message.payload));
}

yaml_lines input_yaml(const test_input& input) {
    yaml_lines values;
    yaml_lines types;
    for (const written_entry& entry : input.message.metadata) {
        values.push_back(yaml_string(entry.key) + ": " + yaml_string(entry.value));
        if (entry.type != "text") types.push_back(yaml_string(entry.key) + ": " + entry.type);
    }
    yaml_lines lines{exact_payload(input.message)};
    add_flow_map(lines, "metadata", values);
    add_flow_map(lines, "metadata_types", types);
    lines.push_back("id: " + yaml_string(input.message.id));
    if (input.at_ms != 0) lines.push_back("at: " + config::duration_spelling(static_cast<std::int64_t>(input.at_ms)));
    return lines;
}

yaml_lines common_parts(const written_message& first, const written_message& second) {
    yaml_lines lines;
    auto members = payload_members(first);
    if (first.payload == second.payload) {
        const std::string json = payload_line(first);
        lines.push_back(!members.empty() && json.starts_with('{') && is_plain_yaml(json) ? "payload: " + json : exact_payload(first));
    } else {
        yaml_lines fields;
        for (const auto& [key, json] : payload_members(second))
            if (members[key] == json && is_plain_yaml(json)) fields.push_back(yaml_string(key) + ": " + json);
        add_flow_map(lines, "payload_has", fields);
    }
    yaml_lines values;
    for (const written_entry& entry : first.metadata) {
        const written_entry* const other = second.find(entry.key);
        // The engine's own keys hold error texts and positions, which an unrelated edit can change.
        if (other != nullptr && *other == entry && entry.type == "text" && !entry.key.starts_with("mqb."))
            values.push_back(yaml_string(entry.key) + ": " + yaml_string(entry.value));
    }
    add_flow_map(lines, "metadata", values);
    return lines;
}

// The texts of the other templates are not saved, because their variables can differ between hosts or hold credentials.
yaml_lines missing_values(const seen_message& message) {
    yaml_lines options;
    for (const rendered_option& one : message.rendered)
        if (!one.text && one.source->needs_value) options.push_back(yaml_string(one.source->option) + ": null");
    return options;
}

// Only one side is masked, so that a part with a secret differs.
yaml_lines expected_messages(const std::vector<seen_message>& first, const std::vector<seen_message>& second, const scrubber& secrets) {
    yaml_lines lines;
    for (std::size_t i = 0; i < std::min(first.size(), second.size()); ++i) {
        yaml_lines parts = common_parts(masked_form(first[i].what.get(), secrets), written_form(second[i].what.get()));
        add_flow_map(parts, "rendered", missing_values(first[i]));
        add_item(lines, parts);
    }
    return lines;
}

yaml_lines expectations_yaml(const test_case& test, const observations& first, const observations& second, const scrubber& secrets) {
    yaml_lines sent;
    for (const auto& [path, messages] : first.sent)
        if (second.sent.contains(path)) add_block(sent, yaml_string(path), expected_messages(messages, second.sent.at(path), secrets));
    yaml_lines outcomes;
    for (std::size_t i = 0; i < test.input.size(); ++i) outcomes.push_back(first.settled.contains(i) ? first.settled.at(i) : "unsettled");
    yaml_lines lines;
    add_block(lines, "sent", sent);
    add_block(lines, "replies", expected_messages(first.replies, second.replies, secrets));
    lines.push_back(fmt::format("settled: [{}]", fmt::join(outcomes, ", ")));
    return lines;
}

}  // namespace

std::string case_yaml(const test_case& test, const observations& first, const observations& second, const scrubber& secrets,
                      std::size_t indentation) {
    yaml_lines skipped;
    for (const std::string& step : test.skipped_steps) add_item(skipped, {yaml_string(step)});
    yaml_lines inputs;
    for (const test_input& input : test.input) add_item(inputs, input_yaml(input));
    yaml_lines mocks;
    for (const auto& [path, answers] : test.mocks)
        if (first.used.contains(&answers.front()))
            add_block(mocks, yaml_string(path), {"- reply: {" + exact_payload(*answers.front().reply) + '}'});
    yaml_lines lines{"name: " + yaml_string(test.name), "route: " + yaml_string(test.route->definition.name),
                     "start: " + yaml_string(core::expressions::date_text(test.start_ms(), nullptr))};
    add_block(lines, "skip", skipped);
    add_block(lines, "input", inputs);
    add_block(lines, "mocks", mocks);
    add_block(lines, "expect", expectations_yaml(test, first, second, secrets));
    yaml_lines item;
    add_item(item, lines);
    std::string text;
    for (const std::string& line : item) text.append(indentation, ' ').append(line).append("\n");
    return text;
}

}  // namespace mqb::host
