#include "presets/presets.hpp"

#include <mqb/base/url.hpp>

namespace mqb::http_bulk {

namespace {

std::string collection_path(const std::string& name) {
    if (name == "." || name == ".." || name.find("${") != name.npos) throw sdk::bad_config("collection: must be a name, without templates");
    return "/collections/" + base::percent_encoded(name);
}

std::string meilisearch_index_path(const std::string& name) {
    if (name != base::percent_encoded(name) || name.find_first_of(".~") != name.npos)
        throw sdk::bad_config("index: \"", name, "\" is not valid; use only letters, digits, - and _");
    return "/indexes/" + name;
}

job_settings meilisearch_task() {
    job_settings task;
    task.id = "/taskUid";
    task.poll = "/tasks/{id}";
    task.status = "/status";
    task.succeeded = {"succeeded"};
    task.failed = {"failed", "canceled"};
    task.error = "/error/message";
    task.code = "/error/code";
    task.retry_codes = {"database_size_limit_reached",
                        "index_not_found",
                        "index_primary_key_already_exists",
                        "index_primary_key_multiple_candidates_found",
                        "internal",
                        "invalid_state",
                        "invalid_store_file",
                        "io_error",
                        "no_space_left_on_device",
                        "too_many_open_files",
                        "vector_embedding_error"};
    task.hints["index_primary_key_multiple_candidates_found"] = "Set the option key.";
    task.hints["index_primary_key_no_candidate_found"] = "Set the option key.";
    return task;
}

}  // namespace

config preset_config::connection(std::string_view name, const std::string& key_header) const {
    config result = static_cast<const config&>(*this);
    result.scheme = name;
    if (key_header.empty())
        result.token = api_key;
    else if (api_key)
        result.headers[key_header] = api_key.value();
    // A key from a file is reread into the option that now holds it.
    for (sdk::json_member& file : result.secret_files.members)
        if (file.name == "/api_key") file.name = key_header.empty() ? "/token" : "/headers/" + key_header;
    return result;
}

read_settings preset_config::listing(std::string path, std::string items) const {
    read_settings result;
    result.path = std::move(path);
    result.items = std::move(items);
    result.group = group;
    result.checkpoint_store = checkpoint_store;
    result.poll_interval_ms = poll_interval_ms;
    result.max_poll_interval_ms = max_poll_interval_ms;
    return result;
}

config meilisearch_config::expand() const {
    config result = connection("meilisearch", "");
    if (compression != codec::compression::none && compression != codec::compression::gzip)
        throw sdk::bad_config("compression: must be none or gzip");
    const std::string index_resource = meilisearch_index_path(index);
    const std::string documents = index_resource + "/documents";
    if (!key) {
        result.index_path = index_resource;
        result.server_key = "the index's primary key, for which it infers a field such as `id`";
    }

    upsert_settings& writing = result.upsert.emplace();
    writing.path = key ? documents + "?primaryKey=" + base::percent_encoded(key.value()) : documents;
    writing.result.job = meilisearch_task();
    writing.split_on_reject = true;
    result.update.emplace(writing).method = "PUT";

    delete_settings& deletion = result.remove.emplace();
    deletion.path = documents + "/delete-batch";
    deletion.id_field = key.value_or("id");
    // The first write creates the index, so there is nothing to delete before it.
    deletion.result.job.emplace(meilisearch_task()).accepted_codes = {"index_not_found"};
    result.truncate = truncate_settings{{documents, "DELETE"}, "", deletion.result};

    const std::string selection = fields ? "&fields=" + base::percent_encoded(fields.value()) : "";
    result.read = listing(documents + "?offset={cursor}&limit={limit}" + selection, "/results");
    return result;
}

config typesense_config::expand() const {
    config result = connection("typesense", "x-typesense-api-key");
    const std::string documents = collection_path(collection) + "/documents";
    result.server_key = "the field `id`";
    result.has_string_ids = true;
    result.has_backtick_quotes = true;

    upsert_settings& writing = result.upsert.emplace();
    writing.path = documents + "/import?action=upsert";
    writing.content_type = "text/plain";
    writing.result.lines = lines_settings{{}, "/success", "/error"};
    result.update.emplace(writing).path = documents + "/import?action=emplace";

    delete_settings& deletion = result.remove.emplace();
    deletion.method = "DELETE";
    deletion.path = documents + "?filter_by=id:[{ids}]";
    deletion.max_ids = 100;
    result.truncate = truncate_settings{{documents + "?truncate=true", "DELETE"}, "", {}};
    return result;
}

config qdrant_config::expand() const {
    config result = connection("qdrant", "api-key");
    const std::string points = collection_path(collection) + "/points";
    result.server_key = "the field `id`";
    result.confirms_writes = wait;
    result.stored_fields = {"id", "vector", "vectors", "payload"};

    upsert_settings& writing = result.upsert.emplace();
    writing.method = "PUT";
    writing.path = sdk::join(points, "?wait=", wait);
    writing.format = body_format::json_array;
    writing.envelope = R"({"points":{documents}})";
    writing.split_on_reject = true;

    delete_settings& deletion = result.remove.emplace();
    deletion.path = sdk::join(points, "/delete?wait=", wait);
    deletion.envelope = R"({"points":{ids}})";
    result.truncate = truncate_settings{{deletion.path, "POST"}, R"({"filter":{}})", {}};

    read_settings& scrolling = result.read.emplace(listing(points + "/scroll", "/result/points"));
    scrolling.body = R"({"limit":{limit},"offset":{cursor},"with_payload":true,"with_vector":true})";
    scrolling.cursor.response = "/result/next_page_offset";
    scrolling.cursor.stable = true;  // this offset is the id of a point
    return result;
}

}  // namespace mqb::http_bulk
