#include "responses.hpp"

#include "json/document.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

#include <algorithm>

namespace mqb::elasticsearch {

namespace {

std::string start_of(std::string_view text) {
    constexpr std::size_t max_bytes = 400;
    std::string start;
    sdk::append_as_utf8(text.substr(0, max_bytes), start);
    return start;
}

sdk::failure unusable(std::string_view api, std::string_view response) {
    return sdk::retry_later("the response to ", api, " is incomplete or reports a failure, and confirms nothing: ", start_of(response));
}

std::optional<std::int64_t> integer_of(const json::node& value) { return base::parse_integer<std::int64_t>(value.raw); }

// These come with status 400, but concern the index and not the document.
bool is_index_unavailable(std::string_view type, std::string_view reason) {
    if (type == "index_closed_exception" || type == "validation_exception") return true;  // the latter is the limit on shards
    return type == "illegal_argument_exception" && (reason.starts_with("no write index") || reason.starts_with("pipeline with id"));
}

// A full disk has status 429, and a block of the whole cluster names no index.
bool names_index(std::int64_t status, std::string_view type, std::string_view reason) {
    if (type == "cluster_block_exception") return status == 403 && reason.starts_with("index [");
    return type == "index_not_found_exception" || type == "index_closed_exception" || reason.starts_with("no write index");
}

verdict verdict_of(action kind, std::int64_t status, std::string_view type, std::string_view reason) {
    if (kind == action::remove && status == 404 && (type.empty() || type == "index_not_found_exception")) return verdict::applied;
    if (status == 409 && type == "version_conflict_engine_exception")
        return kind == action::update ? verdict::retryable : verdict::conflict;
    if (kind != action::remove && reason.starts_with("only write ops with an op_type of create")) return verdict::needs_create;
    const bool is_document_fault = status == 400 || status == 413 || type == "fail_processor_exception";
    return is_document_fault && !is_index_unavailable(type, reason) ? verdict::rejected : verdict::retryable;
}

item_result read_item(std::int64_t status, const json::node& error, action kind) {
    if (status / 100 == 2 && !error.is_object()) return {verdict::applied, {}, status == 200};
    const std::string_view type = error["type"].string();
    const std::string_view reason = error["reason"].string();
    const std::string_view cause = error["caused_by"]["reason"].string();
    std::string text = sdk::join("item status ", status, ", ", start_of(type), ": ", start_of(reason));
    if (!cause.empty()) text += ": " + start_of(cause);
    return {verdict_of(kind, status, type, reason), std::move(text), status == 409, names_index(status, type, reason),
            static_cast<int>(status)};
}

}  // namespace

std::vector<item_result> read_items(std::string_view response, std::span<const action> actions) {
    json::document document;
    const json::node items = document.try_read(response)["items"];
    if (!items.is_array()) throw unusable("_bulk", response);
    if (items.size() != actions.size())
        throw sdk::retry_later("the response to _bulk has ", items.size(), " items for ", actions.size(), " actions, and confirms nothing");
    std::vector<item_result> results;
    results.reserve(actions.size());
    for (const json::node& item : items) {
        const json::node outcome = item.first_child();
        const std::optional<std::int64_t> status = integer_of(outcome["status"]);
        if (!item.is_object() || item.size() != 1 || !status) throw unusable("_bulk", response);
        results.push_back(read_item(*status, outcome["error"], actions[results.size()]));
        results.back().index = outcome["_index"].string();
    }
    return results;
}

// A wrong path, a refused parameter and a proxy's complaint also have status 400.
bool blames_request_body(int status, std::string_view response) noexcept {
    const auto mentions = [&](std::string_view text) { return response.find(text) != std::string_view::npos; };
    const bool blames_settings = mentions("unrecognized parameter") || mentions("explicit index in bulk");
    return status == 413 || (status == 400 && mentions("\"root_cause\"") && !blames_settings);
}

std::vector<std::string> read_documents(std::string_view response, std::size_t count) {
    json::document_pool json;
    std::vector<std::string> sources;
    try {
        for (const json::node& document : json.try_read(response)["docs"]) {
            const bool lacks_index = document["error"]["type"].text == "index_not_found_exception";
            if (!document["found"].exists() && !lacks_index) break;
            const json::node source = document["_source"];
            children_of(source);  // its strings can be decoded
            sources.emplace_back(source.is_object() ? source.raw : "");
        }
    } catch (const sdk::failure&) { throw unusable("_mget", response); }
    if (sources.size() != count) throw unusable("_mget", response);
    return sources;
}

std::vector<std::string> read_integer_fields(std::string_view response) {
    constexpr std::string_view integer_types[] = {"long", "unsigned_long", "integer", "short", "byte"};
    const auto object = [response](const json::node& value) {
        if (!value.is_object()) throw unusable("_mapping", response);
        return value;
    };
    json::document document;
    std::vector<std::string> paths;
    for (const json::node& index : object(document.try_read(response))) {
        for (const json::node& field : object(index["mappings"])) {
            for (const json::node& leaf : object(field["mapping"]))
                if (std::ranges::count(integer_types, leaf["type"].string()) != 0) paths.emplace_back(field.name);
        }
    }
    return paths;
}

void require_refreshed(std::string_view response) {
    json::document document;
    if (integer_of(document.try_read(response)["_shards"]["failed"]) != 0) throw unusable("_refresh", response);
}

void require_all_deleted(std::string_view response) {
    json::document document;
    const json::node report = document.try_read(response);
    const json::node failures = report["failures"];
    const std::optional<std::int64_t> total = integer_of(report["total"]);
    const bool has_finished = report["timed_out"].raw == "false" && failures.is_array() && failures.size() == 0;
    if (!has_finished || !total || integer_of(report["deleted"]) != total) throw unusable("_delete_by_query", response);
}

}  // namespace mqb::elasticsearch
