#include "responses.hpp"

#include "changes/json_nodes.hpp"

#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

#include <simdjson.h>

#include <algorithm>

namespace mqb::elasticsearch {

namespace {

using json_result = simdjson::simdjson_result<simdjson::dom::element>;

std::string start_of(std::string_view text) {
    constexpr std::size_t max_bytes = 400;
    std::string start;
    sdk::append_as_utf8(text.substr(0, max_bytes), start);
    return start;
}

sdk::failure unusable(std::string_view api, std::string_view response) {
    return sdk::retry_later("the response to ", api, " is incomplete or reports a failure, and confirms nothing: ", start_of(response));
}

std::string_view string_or_empty(json_result value) { return value.is_string() ? value.get_string().value() : std::string_view(); }

// These come with status 400, but concern the index and not the document.
bool is_index_unavailable(std::string_view type, std::string_view reason) {
    if (type == "index_closed_exception" || type == "validation_exception") return true;  // the latter is the limit on shards
    return type == "illegal_argument_exception" && (reason.starts_with("no write index") || reason.starts_with("pipeline with id"));
}

verdict verdict_of(action kind, std::int64_t status, std::string_view type, std::string_view reason) {
    if (kind == action::remove && status == 404 && (type.empty() || type == "index_not_found_exception")) return verdict::applied;
    if (status == 409 && type == "version_conflict_engine_exception")
        return kind == action::update ? verdict::retryable : verdict::conflict;
    if (kind != action::remove && reason.starts_with("only write ops with an op_type of create")) return verdict::needs_create;
    const bool is_document_fault = status == 400 || status == 413 || type == "fail_processor_exception";
    return is_document_fault && !is_index_unavailable(type, reason) ? verdict::rejected : verdict::retryable;
}

item_result read_item(simdjson::dom::element item, action kind) {
    const std::int64_t status = item["status"];
    const json_result error = item["error"];
    if (status / 100 == 2 && !error.is_object()) return {};
    const std::string_view type = string_or_empty(error["type"]);
    const std::string_view reason = string_or_empty(error["reason"]);
    const std::string_view cause = string_or_empty(error["caused_by"]["reason"]);
    std::string text = sdk::join("item status ", status, ", ", start_of(type), ": ", start_of(reason));
    if (!cause.empty()) text += ": " + start_of(cause);
    return {verdict_of(kind, status, type, reason), std::move(text)};
}

}  // namespace

std::vector<item_result> read_items(std::string_view response, std::span<const action> actions) try {
    simdjson::dom::parser parser;
    const simdjson::dom::array items = parser.parse(response.data(), response.size())["items"];
    if (items.size() != actions.size())
        throw sdk::retry_later("the response to _bulk has ", items.size(), " items for ", actions.size(), " actions, and confirms nothing");
    std::vector<item_result> results;
    results.reserve(actions.size());
    for (const simdjson::dom::element element : items) {
        const simdjson::dom::object item = element.get_object();
        if (item.size() != 1) throw unusable("_bulk", response);
        results.push_back(read_item(item.begin().value(), actions[results.size()]));
    }
    return results;
} catch (const simdjson::simdjson_error&) { throw unusable("_bulk", response); }

// A wrong path, a refused parameter and a proxy's complaint also have status 400.
bool blames_request_body(int status, std::string_view response) noexcept {
    const auto mentions = [&](std::string_view text) { return response.find(text) != std::string_view::npos; };
    const bool blames_settings = mentions("unrecognized parameter") || mentions("explicit index in bulk");
    return status == 413 || (status == 400 && mentions("\"root_cause\"") && !blames_settings);
}

std::vector<std::string> read_documents(std::string_view response, std::size_t count) {
    changes::json_parser json;
    std::vector<std::string> sources;
    try {
        for (const changes::json_node& document : json.children(member(json.children(json.parse(response)), "docs"))) {
            const changes::json_nodes fields = json.children(document);
            const bool lacks_index = member(json.children(member(fields, "error")), "type").text == "index_not_found_exception";
            if (!member(fields, "found").exists() && !lacks_index) break;
            const changes::json_node source = member(fields, "_source");
            json.children(source);  // validates it
            sources.emplace_back(source.is_object() ? source.raw : "");
        }
    } catch (const sdk::failure&) { throw unusable("_mget", response); }
    if (sources.size() != count) throw unusable("_mget", response);
    return sources;
}

std::vector<std::string> read_integer_fields(std::string_view response) try {
    constexpr std::string_view integer_types[] = {"long", "unsigned_long", "integer", "short", "byte"};
    simdjson::dom::parser parser;
    std::vector<std::string> paths;
    for (const auto index : simdjson::dom::object(parser.parse(response.data(), response.size()))) {
        for (const auto field : simdjson::dom::object(index.value["mappings"])) {
            for (const auto leaf : simdjson::dom::object(field.value["mapping"]))
                if (std::ranges::count(integer_types, string_or_empty(leaf.value["type"])) != 0) paths.emplace_back(field.key);
        }
    }
    return paths;
} catch (const simdjson::simdjson_error&) { throw unusable("_mapping", response); }

void require_refreshed(std::string_view response) try {
    simdjson::dom::parser parser;
    const std::int64_t failed = parser.parse(response.data(), response.size())["_shards"]["failed"];
    if (failed != 0) throw unusable("_refresh", response);
} catch (const simdjson::simdjson_error&) { throw unusable("_refresh", response); }

void require_all_deleted(std::string_view response) try {
    simdjson::dom::parser parser;
    const simdjson::dom::element report = parser.parse(response.data(), response.size());
    const simdjson::dom::array failures = report["failures"];
    const bool has_timed_out = report["timed_out"];
    const std::int64_t total = report["total"];
    const std::int64_t deleted = report["deleted"];
    if (has_timed_out || failures.size() != 0 || deleted != total) throw unusable("_delete_by_query", response);
} catch (const simdjson::simdjson_error&) { throw unusable("_delete_by_query", response); }

}  // namespace mqb::elasticsearch
