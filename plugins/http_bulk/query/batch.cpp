#include "query/batch.hpp"

#include "query/answers.hpp"

namespace mqb::http_bulk {

query_context::query_context(sdk::host_ref renderer, const query_settings& query) : host(renderer) {
    request.method = query.upper_case_method();
    request.path = query.path;
    request.layout = query.layout("query", "{requests}");
    if (query.per_message) request.layout = {"", "", "", request.layout.content_type};
    request.max_items = query.per_message ? 1 : query.max_messages.value_or(UINT32_MAX);
    request.splits_on_reject = query.split_on_reject;
}

http_sink::step query_batch::encode() {
    begin_list(shared_.request);
    std::uint32_t count = 0;
    while (count < size() && indexes_.size() < list_->max_items && add_message(count)) ++count;
    take(count);
    return send_list();
}

bool query_batch::add_message(std::uint32_t index) try {
    render_json(shared_.host, "query.request", query_.request, message(index).raw(), shared_.rendered);
    insert_number(shared_.rendered);
    std::string_view rest = shared_.rendered;
    shared_.item.clear();
    do {
        const std::string_view part = query_.format == body_format::ndjson ? take_json_line(rest) : std::exchange(rest, {});
        if (!shared_.item.empty()) shared_.item += '\n';
        append_valid_json("query.request", part, shared_.item);
    } while (rest.find_first_not_of(" \t\r\n") != rest.npos);
    return add_item(index, shared_.item);
} catch (const sdk::failure& error) {
    reject(index, error.what());
    return true;
}

// Inside a string, the placeholder cannot be told from the same text in a message.
void query_batch::insert_number(std::string& text) const {
    constexpr std::string_view placeholder = "{index}";
    std::size_t offset = find_outside_strings(text, placeholder);
    if (offset == text.npos && query_.index) {
        offset = text.find(placeholder);
        if (offset != text.rfind(placeholder)) throw sdk::rejected("query.request: {index} occurs more than once; use it outside quotes");
    }
    if (offset != text.npos) text.replace(offset, placeholder.size(), std::to_string(indexes_.size() + 1));
}

http_sink::step query_batch::decode() {
    std::vector<query_answer> answers;
    try {
        answers = read_answers(shared_.parser, query_, response.body, indexes_.size());
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::rejected || !query_.split_on_reject) throw;
        return refuse_list(error.what());
    }
    for (std::size_t position = 0; position < answers.size(); ++position) {
        const query_answer& answer = answers[position];
        if (answer.has_failed)
            fail_item({answer.text, position, answer.status});
        else
            reply(indexes_[position], answer.text);
    }
    return end_items(!std::ranges::all_of(answers, &query_answer::has_failed));
}

}  // namespace mqb::http_bulk
