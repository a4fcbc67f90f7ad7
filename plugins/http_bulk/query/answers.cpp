#include "query/answers.hpp"

#include "write/results.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::http_bulk {

namespace {

query_answer answer_of_entry(json_index& value_parser, const query_settings& query, json_cursor entry) {
    if (const json_cursor error = optional_value_at(entry, query.error); is_error(error))
        return {excerpt(unquoted(error.json())), status_near(entry, query.error.value()), true};
    json_cursor value = query.value ? value_at(entry, query.value.value()) : entry;
    const bool is_found = !query.found || value_at(entry, query.found.value()).json() == "true";
    if (!is_found || !value.exists()) return {"null"};
    if (query.parse_value) {
        if (!value_parser.read(unquoted(value.json())))
            return {"query.parse_value: the result is not JSON: " + excerpt(value.json()), 0, true};
        value = value_parser.top();
    }
    query_answer answer;
    stateful::append_on_one_line(answer.text, value.json());
    return answer;
}

// Empty unless the array has exactly one entry for each message.
std::vector<json_cursor> entries_in_order(const query_settings& query, json_cursor array, std::size_t count) {
    if (!array.json().starts_with('[')) return {};
    std::vector<json_cursor> entries(count);
    std::size_t seen = 0;
    for (json_cursor entry = array.first_child(); entry.exists(); entry = entry.next_sibling()) {
        std::size_t number = ++seen;
        if (query.index) number = sdk::broker::number_in<std::size_t>(unquoted(value_at(entry, query.index.value()).json())).value_or(0);
        if (number == 0 || number > count || entries[number - 1].exists()) return {};
        entries[number - 1] = entry;
    }
    if (seen != count) return {};
    return entries;
}

}  // namespace

std::vector<query_answer> read_answers(json_index& parser, const query_settings& query, std::string_view body, std::size_t count) {
    if (!parser.read(body)) throw sdk::retry_later("the response is not complete JSON: ", excerpt(body));
    json_index value_parser;
    json_cursor root = parser.top();
    if (query.per_message) return {answer_of_entry(value_parser, query, root)};
    const std::string stop_reason = excerpt(optional_value_at(root, query.stop_reason).json());
    if (query.responses_text) {
        const std::string text = unquoted(value_at(root, query.responses_text.value()).json());
        root = parser.read(text) ? parser.top() : json_cursor();
    }
    const std::vector<json_cursor> entries = entries_in_order(query, value_at(root, query.responses), count);
    if (entries.empty())
        throw sdk::rejected("the response has no array of ", count, query.index ? " numbered" : "", " entries at \"", query.responses,
                            "\" (query.responses)", stop_reason.empty() ? "" : " and ended with ", stop_reason, ": ", excerpt(body));
    std::vector<query_answer> answers;
    answers.reserve(count);
    for (const json_cursor& entry : entries) answers.push_back(answer_of_entry(value_parser, query, entry));
    return answers;
}

}  // namespace mqb::http_bulk
