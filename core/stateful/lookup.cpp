#include "core/stateful/lookup.hpp"

#include "core/stateful/lookup_stage.hpp"
#include "core/stateful/optional_service.hpp"
#include "core/steps/step_keys.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::uint64_t most_questions = 1000;  // of one send to an endpoint that only reads

lookup_rules lookup_rules_of(std::string_view config, std::vector<failure>& mistakes) {
    const config_part all{config, mistakes};
    lookup_rules out{{}, all.count("cache_max_bytes")};
    std::vector<payload_path> taken;
    for (const config_part& part : all.with_entries({"from", "into", "payload", "cache_ttl", "response_metadata_prefix"})) {
        lookup_entry& made = out.entries.emplace_back();
        if (!part.nests("from")) part.complain("from", "missing: the endpoint to query");
        made.where = part.pointer() + "/from";
        made.into = part.target(taken);
        if (part.has("payload")) made.payload = part.template_of("payload", part.text("payload", {}));
        bool is_repeatable = !made.payload || !made.payload->generates();
        for (const auto& [key, source] : part.text_map("metadata")) {
            if (key.empty() || key.size() > UINT16_MAX) part.complain("metadata", "a key must be 1 to 65535 bytes long");
            if (const auto one = part.template_of("metadata", source))
                is_repeatable &= !made.metadata.emplace_back(key, *one).second.generates();
        }
        made.response_prefix = part.text("response_metadata_prefix", {});
        made.at_once = std::max<std::uint64_t>(all.count("concurrency"), 1);
        made.cache_ns = part.count("cache_ttl") * 1'000'000;
        if (made.cache_ns != 0 && !is_repeatable)
            part.complain(
                "cache_ttl",
                "cannot be used with ${gen:…} in \"payload\" or \"metadata\", because only identical requests can share a response");
    }
    return out;
}

request_parts keyed_parts_of(const lookup_entry& entry, const nested_endpoints& nested) {
    request_parts parts;
    if (const auto* const defined = dynamic_cast<const asked_endpoints*>(&nested)) {
        const asked_endpoint asked = defined->asked_at(entry.where);
        if (asked.definition) parts = request_parts_of(*asked.definition, asked.endpoints, asked.steps);
    }
    if (entry.response_prefix.empty()) return parts;
    // A response can repeat the metadata of its request.
    parts.has_metadata = true;
    parts.ignored_keys.clear();
    return parts;
}

}  // namespace

std::string_view lookup_factory::schema() const noexcept {
    static const std::string entry = R"(
    "from": {"x-mqb-endpoint": "publisher", "description": "The endpoint to query. It must return responses."},
    "into": {"type": "string", "description": "The payload field that receives the response, as a dotted path. `$` replaces the whole payload."},
    "payload": {"type": "string", "x-mqb-template": true, "description": "A template for the request payload; if it is a JSON object, values are inserted as JSON. If unset, the request has the payload and metadata of the message."},
    "metadata": {"type": "object", "additionalProperties": {"type": "string", "x-mqb-template": true}, "description": "Metadata to set on the request. Each value is a template."},
    "response_metadata_prefix": {"type": "string", "description": "Keeps the metadata of the response, such as its headers, with this prefix before each key. If unset, that metadata is dropped."},
    "cache_ttl": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "description": "How long a response is cached for requests that the endpoint would send alike, such as those for one URL. Lookups that find nothing are not cached."})";
    static const std::string all = R"({
  "type": "object",
  "x-mqb-traits": {"enriches": true},
  "x-mqb-surface": {
    "summary": "Adds the response of another endpoint to each message.",
    "common": ["from", "into", "payload", "cache_ttl", "concurrency"],
    "examples": [{"options": {"from": {"http": {"url": "http://localhost:8080/customers/${payload:customer_id}"}}, "into": "customer"}}]
  },
  "description": "Enriches each message by querying endpoints and writing their responses into the payload.",
  "properties": {)" + entry + R"(,
    "entries": {"type": "array", "description": "Additional lookups, which run concurrently, each with its own `from` and `into`.", "items": {"type": "object", "additionalProperties": false, "properties": {)" +
                                   entry + R"(}}},
    "concurrency": {"type": "integer", "minimum": 1, "maximum": 1000000, "default": 16, "description": "The maximum number of concurrent requests per endpoint. An endpoint that only reads gets up to 1000 instead."},
    "cache_max_bytes": {"x-mqb-size": true, "type": "integer", "maximum": 1e15, "default": 16777216, "description": "The maximum total size of the cached responses, in bytes."}
  },
  "additionalProperties": false
})";
    return all;
}

std::vector<failure> lookup_factory::mistakes(std::string_view config) const {
    std::vector<failure> out;
    (void)lookup_rules_of(config, out);
    return out;
}

middleware_factory::footprint lookup_factory::footprint_of(std::string_view config) const {
    std::vector<failure> none;
    const lookup_rules all = lookup_rules_of(config, none);
    return {std::ranges::any_of(all.entries, &lookup_entry::cache_ns) ? all.cache_bytes : 0,
            "lookups are repeated for redelivered messages"};
}

boost::asio::awaitable<result<std::unique_ptr<batch_stage>>> lookup_factory::make(const instance_context& context,
                                                                                  const std::string& config, attachments& with) {
    auto making = make_branches(context);
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    with.endpoints = std::move(*made);
    if (context.keys && context.keys->on_error == step_error_policy::pass)
        for (branch& service : with.endpoints) service.to = as_optional_service(std::move(service.to), context);
    std::vector<failure> none;
    lookup_rules all = lookup_rules_of(config, none);
    const std::vector<std::string> places = context.nested->all();
    for (lookup_entry& one : all.entries) {
        one.from = &with.endpoints.at(static_cast<std::size_t>(std::ranges::find(places, one.where) - places.begin()));
        if (context.nested->promise(one.where, publisher_side).value().has(promises::idempotent)) one.at_once = most_questions;
        if (one.cache_ns != 0) one.keyed_parts = keyed_parts_of(one, *context.nested);
    }
    co_return std::unique_ptr<batch_stage>{std::make_unique<lookup_stage>(context, std::move(all))};
}

}  // namespace mqb::core
