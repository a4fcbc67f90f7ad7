// The options of the output `elasticsearch`.
#pragma once

#include "concurrency_option.hpp"
#include "responses.hpp"

#include "changes/change.hpp"
#include "changes/options.hpp"
#include "http_auth/settings.hpp"

namespace mqb::elasticsearch {

// A pattern or a list would make a truncate empty other indexes too.
bool is_index_name(std::string_view name) noexcept;
inline constexpr std::string_view index_name_rule =
    R"(must be in lower case, have 1 to 255 bytes, not start with _, - or +, and have no space and none of \/*?"<>|,#:)";

struct config : http_sink::settings {
    std::string url;
    sdk::name_field index, key, version_field, routing, operation;
    std::optional<std::string> api_key, pipeline, version_type, on_delete, on_truncate;
    std::vector<std::string> delete_values;
    std::optional<std::uint32_t> concurrency;
    http_auth::settings auth;
    action mode = action::index;
    changes::format format = changes::format::row;
    bool flattened = false, decode_values = false;
    bool mirror = false, generate_ids = false, infer_id = false;

    static constexpr auto document_options() {
        using sdk::option;
        return sdk::options(
            option("url", &config::url)
                .required()
                .not_empty()
                .comma_list()
                .uri_driver()
                .doc("The server's URL, such as `http://localhost:9200`. Commas separate the nodes of a cluster."),
            option("index", &config::index)
                .required()
                .destination()
                .uri_path()
                .doc("The index, alias or data stream. It can be a template."),
            option("mode", &config::mode)
                .by_default("index")
                .value("index", action::index)
                .value("create", action::create)
                .value("update", action::update)
                .warns(R"([{"limit":true,"is":"create","text":"a data stream detects a duplicate only until its next rollover"},)"
                       R"({"limit":true,"is":"update","text":"the server rounds fractions to double precision; mode: index keeps them"}])")
                .doc(
                    "What happens if the document exists: `index` replaces it, `create` keeps it, and `update` merges the fields into it."),
            option("key", &config::key)
                .doc("The payload field, with dots between levels, or a template that gives the `_id`. Without it, a captured change uses "
                     "its key, and any other message is a document of its own."),
            option("infer_id", &config::infer_id)
                .by_default(false)
                .warns(R"([{"limit":true,"is":"true","without":["key","generate_ids","mirror"],"text":"messages with the same )"
                       R"(field `id` become one document; set key to choose the field, or infer_id: false to keep each message"}])")
                .doc("Takes the `_id` from the payload's field `id` if neither the route nor a capture declares a key. Messages with the "
                     "same `id` are then one document."),
            option("generate_ids", &config::generate_ids)
                .by_default(false)
                .warns(R"([{"limit":true,"is":"false","without":["version_field"],"text":"the guarantee holds unless the server applies )"
                       R"(a request late, after a timeout or a crash; set version_field to prevent that"}])")
                .doc("Lets the server choose each `_id`. A redelivered message is then stored twice, and order is not kept."),
            option("version_field", &config::version_field)
                .warns(
                    R"([{"limit":true,"text":"a write that is later than the server's index.gc_deletes can restore a deleted document"}])")
                .doc("The payload field or a template that gives an external version: an integer or a time. The server ignores a write "
                     "with an older version."),
            option("version_type", &config::version_type)
                .value("external")
                .value("external_gte")
                .doc("How the server compares `version_field` with the stored version. `external`, the default, needs a higher version. "
                     "`external_gte` also accepts an equal one."),
            option("routing", &config::routing)
                .doc("A template for the value that selects a document's shard. It must never change for an id."),
            option("pipeline", &config::pipeline).not_empty().doc("The ingest pipeline that processes the documents."));
    }

    static constexpr auto change_options() {
        using sdk::option;
        return sdk::options(
            option("mirror", &config::mirror)
                .by_default(false)
                .doc("Keeps the index equal to a captured table: applies truncates, and stops at a change that cannot be applied."),
            option("format", &config::format)
                .by_default("row")
                .value("row", changes::format::row)
                .value("debezium", changes::format::debezium)
                .doc("Whether a payload is the document or a Debezium event."),
            changes::flattened_option(&config::flattened), changes::decode_values_option(&config::decode_values),
            option("operation", &config::operation)
                .doc("A template for a message's operation: one of `delete_values`, `truncate`, or anything else for a write. Captured "
                     "changes do not need it."),
            option("delete_values", &config::delete_values)
                .by_default_json(R"(["delete","d"])")
                .warns(R"([{"without":["operation"],"text":"has no effect without `operation`"}])")
                .doc("The values of `operation` that delete a document, in upper or lower case."),
            option("on_delete", &config::on_delete)
                .value("delete")
                .value("ignore")
                .doc("What happens to captured deletes and to tombstones. `delete` applies both, and `ignore` skips both. Without `key` or "
                     "`mirror`, the default applies deletes, and the tombstones of `format: debezium`."),
            option("on_truncate", &config::on_truncate)
                .value("reject")
                .value("delete")
                .value("ignore")
                .doc("What happens to a captured truncate. `delete` removes all documents of the index. The default is `delete` with "
                     "`mirror`, and otherwise `reject`."));
    }

    static constexpr auto options() {
        using sdk::option;
        return document_options() + change_options() +
               sdk::options(http_bulk::concurrency_option(&config::concurrency),
                            option("api_key", &config::api_key).not_empty().secret().doc("An Elasticsearch API key in its encoded form."),
                            option("auth", &config::auth).doc("The authentication method: one of `aws_sigv4`, `oauth2` and `login`."),
                            oauth2_option()) +
               credential_options() + output_options() + client_options();
    }

    http_sink::server server() const;
    void check(std::uint32_t side) const;
    bool can_overwrite_newer() const noexcept { return !version_field.is_set() && !generate_ids; }
    // Whether later messages address a document, so that the message's id cannot be its `_id`.
    bool needs_document_ids() const noexcept {
        return mirror || mode == action::update || key.is_set() || version_field.is_set() || operation.is_set() || on_delete == "delete";
    }
};

}  // namespace mqb::elasticsearch
