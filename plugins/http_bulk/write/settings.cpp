#include "write/settings.hpp"

#include "json/text.hpp"

namespace mqb::http_bulk {

namespace {

void check_job_settings(const std::string& block, const job_settings& job) {
    check_pointers(block, {{"id", job.id}, {"status", job.status}, {"error", job.error}, {"code", job.code}});
    check_request_path(block + "/poll", job.poll);
    split_at(block + "/poll", job.poll, "{id}");
    if (job.succeeded.empty()) throw sdk::bad_config(block, "/succeeded: must list at least one state");
    const bool lists_codes = !job.retry_codes.empty() || !job.accepted_codes.empty();
    if (lists_codes && !job.code) throw sdk::bad_config(block, "/code: required with retry_codes or accepted_codes");
}

void check_result_settings(const std::string& block, const result_settings& result) {
    const auto& [lines, items, job] = result;
    if (int{lines.has_value()} + int{items.has_value()} + int{job.has_value()} > 1)
        throw sdk::bad_config(block, ": set only one of lines, items and job");
    if (lines) check_pointers(block + "/lines", {{"success", lines->success}, {"error", lines->error}, {"status", lines->status}});
    if (items)
        check_pointers(block + "/items",
                       {{"path", items->path}, {"error", items->error}, {"index", items->index}, {"status", items->status}});
    if (items && items->success) check_pointers(block + "/items/success", {{"path", items->success->path}});
    if (job) check_job_settings(block + "/job", job.value());
}

void check_upsert_settings(const std::string& block, const upsert_settings& upsert) {
    upsert.check_request(block);
    upsert.layout(block, "{documents}");
    if (upsert.action && upsert.format != body_format::ndjson) throw sdk::bad_config(block, "/action: requires format: ndjson");
    check_result_settings(block + "/result", upsert.result);
}

}  // namespace

list_layout delete_settings::layout() const {
    if (path.find("{ids}") != std::string::npos) {
        if (envelope || line) throw sdk::bad_config("delete/path: with {ids} the request has no body; remove envelope and line");
        const auto [before, after] = split_at("delete/path", path, "{ids}");
        return {before, ",", after, ""};
    }
    if (!line) return array_layout("delete", envelope, "{ids}");
    std::string pattern;
    json::append_on_one_line(pattern, line.value());
    const auto [before, after] = split_at("delete/line", pattern, "{id}");
    if (!base::scan_json(before + R"("id")" + after))
        throw sdk::bad_config("delete/line: must be JSON with {id} in place of a value, without quotes");
    return {before, after + '\n' + before, after + '\n', line_layout().content_type};
}

void write_settings::check_requests() const {
    if (!upsert) throw sdk::bad_config("upsert: an output needs upsert or query");
    check_upsert_settings("upsert", upsert.value());
    if (update) check_upsert_settings("update", update.value());
    if (!remove) return;
    remove->check_request("delete");
    remove->layout();
    check_result_settings("delete/result", remove->result);
}

}  // namespace mqb::http_bulk
