#include "query/answers.hpp"

#include "json/text.hpp"
#include "write/results.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::http_bulk {

namespace {

query_answer answer_of_entry(const query_settings& query, const json::node& entry) {
    if (const json::node error = optional_value_at(entry, query.error); is_error(error))
        return {excerpt(unquoted(error.raw)), status_near(entry, query.error.value()), true};
    const json::node value = query.value ? value_at(entry, query.value.value()) : entry;
    const bool is_found = !query.found || value_at(entry, query.found.value()).raw == "true";
    if (!is_found || !value.exists()) return {"null"};
    const std::string_view result = query.parse_value ? base::scan_json(value.text).value : value.raw;
    if (result.empty()) return {"query.parse_value: the result is not JSON: " + excerpt(value.raw), 0, true};
    query_answer answer;
    json::append_on_one_line(answer.text, result);
    return answer;
}

// Empty unless the array has exactly one entry for each message.
std::vector<json::node> entries_in_order(const query_settings& query, const json::node& array, std::size_t count) {
    if (!array.raw.starts_with('[')) return {};
    std::vector<json::node> entries(count);
    std::size_t seen = 0;
    for (const json::node& entry : array) {
        std::size_t number = ++seen;
        if (query.index) number = sdk::broker::number_in<std::size_t>(unquoted(value_at(entry, query.index.value()).raw)).value_or(0);
        if (number == 0 || number > count || entries[number - 1].exists()) return {};
        entries[number - 1] = entry;
    }
    if (seen != count) return {};
    return entries;
}

}  // namespace

std::vector<query_answer> read_answers(json::document& parser, const query_settings& query, std::string_view body, std::size_t count) {
    json::node root = parse_result(parser, body);
    if (query.per_message) return {answer_of_entry(query, root)};
    const std::string stop_reason = excerpt(optional_value_at(root, query.stop_reason).raw);
    json::document embedded;
    if (query.responses_text) root = embedded.try_read(value_at(root, query.responses_text.value()).text);
    const std::vector<json::node> entries = entries_in_order(query, value_at(root, query.responses), count);
    if (entries.empty())
        throw sdk::rejected("the response has no array of ", count, query.index ? " numbered" : "", " entries at \"", query.responses,
                            "\" (query.responses)", stop_reason.empty() ? "" : " and ended with ", stop_reason, ": ", excerpt(body));
    std::vector<query_answer> answers;
    answers.reserve(count);
    for (const json::node& entry : entries) answers.push_back(answer_of_entry(query, entry));
    return answers;
}

}  // namespace mqb::http_bulk
