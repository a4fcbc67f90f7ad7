#include "write/results.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::http_bulk {

namespace {

bool is_listed(const auto& list, const auto& value) { return std::find(list.begin(), list.end(), value) != list.end(); }

int status_in(const json::node& value) { return sdk::broker::number_in<int>(unquoted(value.raw)).value_or(0); }

json::node required_result(const json::node& root, std::string_view option, std::string_view pointer) {
    const json::node value = value_at(root, pointer);
    if (!has_value(value))
        throw sdk::retry_later("the response has no value at \"", pointer, "\" (result.", option, "): ", excerpt(root.raw));
    return value;
}

void check_result_count(std::size_t results, std::size_t documents) {
    if (results != documents) throw sdk::retry_later("the response has ", results, " results for ", documents, " documents");
}

void add_item_failure(std::vector<item_failure>& failures, const status_settings& settings, const json::node& item,
                      std::string_view error_pointer, std::size_t position) {
    int status = status_in(optional_value_at(item, settings.status));
    if (status == 0) status = status_near(item, error_pointer);
    if (is_listed(settings.accepted_statuses, status)) return;
    const json::node error = value_at(item, error_pointer);
    failures.push_back({excerpt(unquoted(is_error(error) ? error.raw : item.raw)), position, status});
}

std::vector<item_failure> failed_lines(json::document& parser, const lines_settings& lines, std::string_view body, std::size_t count) {
    std::vector<item_failure> failures;
    std::size_t position = 0;
    while (!body.empty()) {
        const std::string_view line = body.substr(0, body.find('\n'));
        body.remove_prefix(std::min(body.size(), line.size() + 1));
        if (line.find_first_not_of(" \t\r") == line.npos) continue;
        const json::node item = parse_result(parser, line);
        if (position < count && value_at(item, lines.success).raw != "true")
            add_item_failure(failures, lines, item, lines.error.value_or(""), position);
        ++position;
    }
    check_result_count(position, count);
    return failures;
}

bool has_success_state(const json::node& item, const success_settings& success) {
    const std::string state = unquoted(value_at(item, success.path).raw);
    return state == (success.equals.is(sdk::json_kind::boolean) ? sdk::join(success.equals.boolean) : success.equals.text);
}

// The absence of an error confirms a document only if the item has a place for one.
bool can_hold_error(const json::node& item, std::string_view pointer) {
    if (pointer.empty()) return true;
    if (item.raw.starts_with('[')) return pointer.find_first_of("0123456789") == 1 && item.first_child().exists();
    if (!item.raw.starts_with('{')) return false;
    const std::size_t wrapper_end = pointer.find("/error");  // as in /index/error/reason
    if (wrapper_end == 0 || wrapper_end == pointer.npos) return true;
    for (const json::node& field : item)
        if (has_value(field)) return true;
    return false;
}

// For an item without a configured state or status.
bool shows_failure(const json::node& item, const items_settings& items) {
    if (!can_hold_error(item, items.error))
        throw sdk::retry_later("an item of the response has no result: ", excerpt(item.raw),
                               "; if that means success, set result.items.success");
    const int status = status_in(item["status"]);
    return items.index || (status >= 400 && status <= 599) || is_error(item["error"]);
}

bool has_item_failed(const json::node& item, const items_settings& items) {
    if (is_error(value_at(item, items.error))) return true;
    if (items.success && !has_success_state(item, items.success.value())) return true;
    const json::node status = optional_value_at(item, items.status);
    if (status_in(status) >= 300) return true;
    if (!items.success && !has_value(status) && shows_failure(item, items)) return true;
    // An item such as {"create": {"status": 400, "error": …}} has failed even if the pointer names another action.
    const json::node action = item.first_child();
    return item.size() == 1 && has_value(action["error"]) && status_in(action["status"]) >= 400;
}

std::size_t listed_position(const json::node& item, std::string_view pointer, std::size_t count) {
    const std::size_t position = sdk::broker::number_in<std::size_t>(value_at(item, pointer).raw).value_or(count);
    if (position >= count)
        throw sdk::retry_later("a failed item has no position below ", count, " at \"", pointer,
                               "\" (result.items.index): ", excerpt(item.raw));
    return position;
}

// A response that admits to errors, and attributes none, cannot confirm any document.
std::vector<item_failure> admitted_failures(const json::node& root, std::size_t count) {
    if (root["errors"].raw != "true") return {};
    std::vector<item_failure> failures;
    failures.reserve(count);
    for (std::size_t position = 0; position < count; ++position)
        failures.push_back({R"(the response has "errors": true; set result.items to tell which documents failed)", position, 0});
    return failures;
}

std::vector<item_failure> failed_items(json::document& parser, const items_settings& items, std::string_view body, std::size_t count) {
    const json::node root = parse_result(parser, body);
    const json::node array = value_at(root, items.path);
    if (items.index && !has_value(array) && !is_error(root["error"])) return admitted_failures(root, count);
    if (!array.raw.starts_with('['))
        throw sdk::retry_later("the response has no array at \"", items.path, "\" (result.items.path): ", excerpt(body));
    std::vector<item_failure> failures;
    std::size_t seen = 0;
    bool has_failed_item = false;  // also with an accepted status
    for (const json::node& item : array) {
        if (seen < count && has_item_failed(item, items)) {
            has_failed_item = true;
            add_item_failure(failures, items, item, items.error, items.index ? listed_position(item, items.index.value(), count) : seen);
        }
        ++seen;
    }
    if (!items.index || seen > count) check_result_count(seen, count);
    if (!has_failed_item) return admitted_failures(root, count);
    return failures;
}

// Without `result`, the response can have any format, including lines of JSON.
std::vector<item_failure> unattributed_failures(json::document& parser, std::string_view body, std::size_t count) {
    body = base::trim(base::without_byte_order_mark(body));
    if (!body.starts_with('{')) return {};
    return admitted_failures(parse_result(parser, take_json_line(body)), count);
}

int own_error_status(const json::node& object) {
    for (const std::string_view name : {"status", "statusCode", "code"})
        if (const int status = status_in(object[name]); status >= 400 && status <= 599) return status;
    // The errors of Elasticsearch's _mget have no status.
    const std::string_view type = object["type"].raw;
    if (type == R"("index_not_found_exception")") return 404;
    return type == R"("no_shard_available_action_exception")" || type == R"("index_closed_exception")" ? 503 : 0;
}

}  // namespace

int status_near(const json::node& item, std::string_view error_pointer) {
    while (true) {
        if (const int status = own_error_status(value_at(item, error_pointer))) return status;
        const std::size_t parent_end = error_pointer.rfind('/');
        if (parent_end == error_pointer.npos) break;
        error_pointer = error_pointer.substr(0, parent_end);
    }
    const json::node action = item.first_child();
    return item.size() > 1 ? 0 : own_error_status(action);
}

std::vector<item_failure> read_failures(json::document& parser, const result_settings& result, std::string_view body, std::size_t count) {
    if (result.lines) return failed_lines(parser, result.lines.value(), body, count);
    if (result.items) return failed_items(parser, result.items.value(), body, count);
    return unattributed_failures(parser, body, count);
}

std::string read_job_id(json::document& parser, const job_settings& job, std::string_view body) {
    return unquoted(required_result(parse_result(parser, body), "job.id", job.id).raw);
}

job_report read_job(json::document& parser, const job_settings& job, std::string_view body) {
    const json::node root = parse_result(parser, body);
    const std::string state = unquoted(required_result(root, "job.status", job.status).raw);
    if (is_listed(job.succeeded, state)) return {{}, job_state::succeeded};
    std::string reason = sdk::join("the job's state is \"", excerpt(state), '"');
    if (!is_listed(job.failed, state)) return {reason, job_state::running};
    const std::string code = unquoted(optional_value_at(root, job.code).raw);
    if (is_listed(job.accepted_codes, code)) return {{}, job_state::succeeded};
    if (const json::node error = optional_value_at(root, job.error); has_value(error)) reason += ": " + excerpt(unquoted(error.raw));
    if (const auto hint = job.hints.find(code); hint != job.hints.end()) reason += " " + hint->second;
    return {reason, is_listed(job.retry_codes, code) ? job_state::retryable : job_state::rejected};
}

}  // namespace mqb::http_bulk
