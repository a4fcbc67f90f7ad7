#include "write/batch.hpp"

#include "late_writes.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>

namespace mqb::http_bulk {

namespace {

list_request list_request_of(const upsert_settings& upsert) {
    return {.method = upsert.upper_case_method(),
            .path = upsert.path,
            .layout = upsert.layout("upsert", "{documents}"),
            .result = &upsert.result,
            .max_items = upsert.max_documents.value_or(UINT32_MAX),
            .splits_on_reject = upsert.split_on_reject};
}

list_request list_request_of(const delete_settings& deletion) {
    return {.method = deletion.upper_case_method(),
            .path = deletion.path,
            .layout = deletion.layout(),
            .result = &deletion.result,
            .max_items = deletion.max_ids,
            .splits_on_reject = true};
}

list_request list_request_of(const truncate_settings& truncation) {
    return {.method = truncation.method,
            .path = truncation.path,
            .layout = {truncation.body, "", "", "application/json"},
            .result = &truncation.result};
}

}  // namespace

write_context::write_context(sdk::host_ref owner, const config& options) : host(owner), encoder(owner, options, options) {
    requests[write_kind::upsert] = list_request_of(options.upsert.value());
    if (options.update) requests[write_kind::update] = list_request_of(options.update.value());
    if (options.remove) requests[write_kind::remove] = list_request_of(options.remove.value());
    if (options.truncate) requests[write_kind::truncate] = list_request_of(options.truncate.value());
    const upsert_settings& upsert = options.upsert.value();
    const bool has_pipeline = (options.url + upsert.path).find("pipeline=") != std::string::npos;
    actions_name_documents = upsert.action && upsert.path.find("/_bulk") != std::string::npos && !has_pipeline && !upsert.result.job;
    if (!options.server_key.empty()) host.info("the server merges messages by ", options.server_key);
    log_order_limit(host, "only a server that checks document versions prevents that");
}

http_sink::step write_batch::encode() {
    if (shared_.encoder.knows_id_field()) return encode_list();
    std::uint32_t count = 0;
    while (count < size() && !shared_.encoder.needs_id_field(message(count))) ++count;
    take(std::max(count, 1U));
    asks_for_id_field_ = count == 0;
    return asks_for_id_field_ ? send("GET", config_.index_path) : encode_list();
}

// An index that is missing, or has no primary key yet, is empty.
http_sink::step write_batch::evaluate_index() {
    const json::node root = shared_.parser.try_read(response.body);
    const json::node key = value_at(root, "/primaryKey");
    if (!key.exists() && value_at(root, "/code").raw != R"("index_not_found")")
        return http_sink::step::hold("cannot read the index's primary key, which `key` can supply: " + http_sink::describe_failure(*this));
    if (has_value(key)) shared_.encoder.set_id_field(unquoted(key.raw));
    return encode_list();
}

http_sink::step write_batch::encode_list() {
    std::uint32_t count = 0;
    while (count < size() && moved_document_.empty() && add_message(count)) ++count;
    take(count);
    if (is_probe() && !may_go_ahead()) return http_sink::step::confirm();
    return send_list();
}

// Ahead of its turn, a create would win over an earlier one of its id, and a scripted update would be applied twice.
bool write_batch::may_go_ahead() const {
    if (indexes_.empty() || kind_ != write_kind::upsert || list_->path.find("action=create") != std::string::npos) return false;
    if (!config_.upsert.value().action) return true;
    const json::node action = action_of(shared_.encoder.encode(message(0)));
    return action.name == "index" || !has_value(action["_id"]);
}

json::node write_batch::action_of(const write_item& item) const {
    const std::string_view line = std::string_view(item.text).substr(0, item.text.find('\n'));
    return shared_.parser.try_read(line).first_child();
}

// Only a plain `index` can be repeated without harm. With a version or another condition, the server would refuse the repeat.
void write_batch::note_document(const write_item& item) {
    if (!wants_keys()) return;
    if (kind_ != write_kind::upsert || !shared_.actions_name_documents) return run_alone();
    const json::node action = action_of(item);
    if (action.name != "index" || !action.is_object()) return run_alone();
    std::string_view id;
    for (const json::node& field : action) {
        if (field.name == "_id" && (field.is_string() || field.is_number()))
            id = field.text;
        else if (field.name != "_index" && field.name != "routing")
            return run_alone();
    }
    if (id.empty()) return run_alone();
    note_key(id);
}

bool write_batch::add_message(std::uint32_t index) try {
    const write_item& item = shared_.encoder.encode(message(index));
    if (item.kind == write_kind::skip) {
        confirm(index);
        return true;
    }
    const bool is_key_change = !item.old_id.empty();
    if (indexes_.empty()) {
        kind_ = is_key_change ? write_kind::remove : item.kind;
        if (is_key_change) moved_document_ = item.text;
        begin_list(shared_.requests.at(kind_));
    } else if (item.kind != kind_ || is_key_change) {
        return false;
    }
    if (!add_item(index, is_key_change ? item.old_id : item.text)) return false;
    note_document(item);
    return true;
} catch (const sdk::failure& error) {
    reject(index, error.what());
    return true;
}

http_sink::step write_batch::evaluate() {
    if (std::exchange(asks_for_id_field_, false)) return evaluate_index();
    if (job_path_.empty()) {
        if (is_abandoned(response)) report_abandoned_write(shared_.host, http_sink::describe_failure(*this));
        return list_batch::evaluate();
    }
    if (is_cancelled()) return http_sink::step::uncertain("the job had not ended");
    if (response.failure != http_client::fault::none || config_.is_retryable(response.status))
        return poll_again(http_sink::describe_failure(*this));
    if (!response.is_success()) return abandon_job("cannot read the job's state: " + http_sink::describe_failure(*this));
    return evaluate_job(list_->result->job.value());
}

http_sink::step write_batch::decode() { return list_->result->job ? begin_job(list_->result->job.value()) : settle_items(); }

http_sink::step write_batch::settle_items() {
    if (response.status == 207 && !list_->result->items && !list_->result->lines)
        return http_sink::step::reject("status 207 reports a result for each document; set result.items to tell which documents failed");
    std::vector<item_failure> failures = read_failures(shared_.parser, *list_->result, response.body, indexes_.size());
    shared_.failure_store.read(shared_.host, response.body);
    if (kind_ == write_kind::remove) std::erase_if(failures, [](const item_failure& failure) { return failure.status == 404; });
    if (failures.empty()) return complete_list();
    std::vector<bool> has_failed(indexes_.size());
    for (const item_failure& failure : failures) {
        has_failed[failure.position] = true;
        fail_item(failure);
    }
    for (std::size_t position = 0; position < indexes_.size(); ++position)
        if (!has_failed[position]) confirm(indexes_[position]);
    return end_items(failures.size() < indexes_.size());
}

// Only the action line of the search servers' bulk API is known to name a document. Indexes can have aliases, so the id alone decides.
std::optional<std::string> write_batch::target_of(std::uint32_t index) const try {
    if (kind_ != write_kind::upsert || !config_.upsert.value().action || config_.on_truncate == "delete") return std::nullopt;
    if (!std::ranges::binary_search(indexes_, index)) return "";
    const write_item& item = shared_.encoder.encode(message(index));
    const json::node action = action_of(item);
    const bool is_bulk_action = action.name == "index" || action.name == "create" || action.name == "update";
    if (!is_bulk_action || !action.is_object() || !item.old_id.empty()) return std::nullopt;
    if (const json::node id = action["_id"]; has_value(id)) return std::string(id.text);
    if (list_->path.find("/_bulk") == std::string::npos) return std::nullopt;
    return "";
} catch (const sdk::failure&) { return std::nullopt; }

http_sink::step write_batch::begin_job(const job_settings& job) {
    const auto [before, after] = split_at("poll", job.poll, "{id}");
    job_path_ = before + base::percent_encoded(read_job_id(shared_.parser, job, response.body)) + after;
    job_start_ = http_client::clock::now();
    body.clear();
    return send("GET", job_path_);
}

http_sink::step write_batch::evaluate_job(const job_settings& job) {
    const job_report report = read_job(shared_.parser, job, response.body);
    if (report.state == job_state::running) return poll_again(report.reason);
    job_path_.clear();
    if (report.state == job_state::succeeded) return complete_list();
    return report.state == job_state::retryable ? http_sink::step::throttle(report.reason) : refuse_list(report.reason);
}

// Waiting adds at most a quarter to the job's duration.
http_sink::step write_batch::poll_again(std::string_view last_report) {
    using std::chrono::milliseconds;
    const auto elapsed = std::chrono::duration_cast<milliseconds>(http_client::clock::now() - job_start_);
    if (elapsed >= milliseconds(list_->result->job.value().timeout_ms))
        return abandon_job(sdk::join("the job has not ended within its time limit; ", last_report));
    return send("GET", job_path_).after(std::clamp(elapsed / 4, milliseconds(2), milliseconds(1000)));
}

http_sink::step write_batch::abandon_job(std::string reason) const {
    report_abandoned_write(shared_.host, reason);
    return http_sink::step::hold(std::move(reason));
}

http_sink::step write_batch::complete_list() {
    if (moved_document_.empty()) return http_sink::step::confirm();
    const std::uint32_t index = indexes_.front();
    kind_ = write_kind::upsert;
    begin_list(shared_.requests.at(kind_));
    add_item(index, std::exchange(moved_document_, {}));
    return send_list();
}

}  // namespace mqb::http_bulk
