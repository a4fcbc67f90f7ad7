// Reads any bytes as the response to a bulk write, a job poll and a query. No result may refer to a message that was not sent.
#include "plugins/http/client/partial_response.hpp"
#include "plugins/http_bulk/failure_store.hpp"
#include "plugins/http_bulk/query/answers.hpp"
#include "plugins/http_bulk/write/results.hpp"

#include <cstdlib>

namespace {

using namespace mqb::http_bulk;

constexpr std::size_t message_count = 2;

void read_as_write(mqb::json::document& parser, std::string_view body, const result_settings& result) try {
    for (const item_failure& failure : read_failures(parser, result, body, message_count))
        if (failure.position >= message_count) std::abort();
} catch (const mqb::sdk::failure&) {}

void read_as_query(mqb::json::document& parser, std::string_view body) try {
    query_settings query;
    query.index = "/n";
    query.error = "/error";
    query.value = "/value";
    query.parse_value = true;
    const std::vector<query_answer> answers = read_answers(parser, query, body, message_count);
    if (answers.size() != message_count) std::abort();
    for (const query_answer& answer : answers)
        if (!answer.has_failed && !mqb::base::scan_json(answer.text)) std::abort();
} catch (const mqb::sdk::failure&) {}

void read_as_job(mqb::json::document& parser, std::string_view body) try {
    job_settings job;
    job.status = "/0/n";
    job.error = "/0/error";
    job.failed = {"1"};
    if (read_job(parser, job, body).state == job_state::succeeded) std::abort();
} catch (const mqb::sdk::failure&) {}

// A cut response must not report more than the whole one.
void scan_for_dropped_items(std::string_view body) {
    const std::string_view start = body.substr(0, body.size() / 2);
    if (count_in_failure_store(start) > count_in_failure_store(body)) std::abort();
    const bool has_dropped_items = mqb::http::admits_dropped_items(body);
    if (mqb::http::admits_dropped_items(start) && !has_dropped_items) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string_view body(reinterpret_cast<const char*>(data), size);
    mqb::json::document parser;
    result_settings result;
    read_as_write(parser, body, result);
    result.items.emplace().error = "/error/reason";
    read_as_write(parser, body, result);
    result.items.value().index = "/n";
    read_as_write(parser, body, result);
    result.lines.emplace().success = "/success";
    read_as_write(parser, body, result);
    read_as_query(parser, body);
    read_as_job(parser, body);
    scan_for_dropped_items(body);
    while (!body.empty()) take_json_line(body);
    return 0;
}
