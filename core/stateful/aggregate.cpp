#include "core/stateful/aggregate.hpp"

#include "core/json_pointer.hpp"
#include "core/stateful/aggregate_stage.hpp"

#include <algorithm>

namespace mqb::core {

namespace {

aggregate_entry aggregate_entry_of(const config_part& part, std::vector<payload_path>& taken) {
    aggregate_entry out{part.key_template(),
                        part.target(taken),
                        part.fold_at("expression"),
                        part.fold_at("output"),
                        {},
                        part.text("emit", {}) == "previous"};
    if (!part.has("key")) part.complain("key", "missing: a template that gives the aggregation key of a message");
    if (part.text("into", {}) == "$") part.complain("into", "must name a field");
    auto fields = part.text_map("fields");
    if (fields.empty() != part.has("expression")) part.complain({}, "needs either \"expression\" or \"fields\"");
    if (!fields.empty() && part.has("output")) part.complain("output", "can be used with \"expression\" only, not with \"fields\"");
    std::ranges::sort(fields);
    for (const auto& [name, call] : fields)
        if (const auto added = out.fields.add(name, call); !added) part.complain("fields" + pointer_step(name), added.error().text);
    return out;
}

aggregate_rules aggregate_rules_of(std::string_view config, std::vector<failure>& mistakes) {
    const config_part all{config, mistakes};
    aggregate_rules out;
    std::vector<payload_path> taken;
    for (const config_part& part : all.with_entries({"key", "into", "expression", "fields", "output"}))
        out.entries.push_back(aggregate_entry_of(part, taken));
    out.time = all.path_at("time");
    const std::string_view on_error = all.text("on_error", {});
    out.at_failure = on_error == "pass" ? verdict::goes_on : on_error == "drop" ? verdict::discarded : verdict::refused;
    out.has_store = all.nests("store");
    out.is_read_only = all.truth("read_only", false);
    out.is_only_writer = all.text("consistency", {}) == "single_writer";
    out.evicts = out.has_store || all.text("on_full", {}) == "evict";
    out.most_keys = all.count("max_keys");
    out.most_bytes = all.count("max_bytes");
    if (!out.has_store && out.is_read_only) all.complain("read_only", "requires a \"store\" to read the states from");
    if (!out.has_store && !out.is_only_writer)
        all.complain({}, "without a \"store\" the state is kept in this process only: set one, or set \"consistency: single_writer\"");
    return out;
}

}  // namespace

std::string_view aggregate_factory::schema() const noexcept {
    static const std::string entry = R"json(
    "key": {"type": "string", "x-mqb-template": true, "description": "A template that gives the aggregation key of a message. Each key has its own state."},
    "into": {"type": "string", "description": "The payload field that receives the result, as a dotted path."},
    "fields": {"type": "object", "additionalProperties": {"type": "string"}, "description": "Maps result names to aggregate functions, such as `total: sum(amount)`."},
    "expression": {"type": "string", "description": "An expression that computes the new state from the message and `state`, which is initially null. An alternative to `fields`."},
    "output": {"type": "string", "description": "An expression that computes the result from the message and `state`. Requires `expression`. If unset, the result is the state."},
    "emit": {"type": "string", "enum": ["updated", "previous"], "default": "updated", "description": "Sets whether the result reflects the state after the message (`updated`) or before it (`previous`)."})json";
    static const std::string all = R"json({
  "type": "object",
  "x-mqb-traits": {"enriches": true, "counts": {"unless": {"read_only": true}}, "single_writer": {"if": {"consistency": "single_writer"}, "unless": {"read_only": true}}},
  "x-mqb-surface": {
    "summary": "Adds running totals for each key to the messages.",
    "common": ["key", "into", "fields", "store", "on_error"],
    "examples": [{"options": {"key": "${payload:customer}", "into": "totals", "fields": {"spent": "sum(amount)"}, "store": "./totals"}}]
  },
  "description": "Keeps a running state per key, updates it with each message and writes the result into the payload.",
  "properties": {)json" + entry + R"(,
    "entries": {"type": "array", "description": "Additional aggregations that each message updates, each with its own `key` and `into`.", "items": {"type": "object", "additionalProperties": false, "properties": {)" +
                                   entry + R"(}}},
    "store": {"x-mqb-store": "aggregate", "description": "The store for the states: a directory path or a store URL (see docs/components/stores.md)."},
    "consistency": {"type": "string", "enum": ["shared", "single_writer"], "default": "shared", "description": "`shared` lets several writers update the states through a store. `single_writer` assumes that there is no other writer and needs no store."},
    "max_keys": {"type": "integer", "minimum": 0, "maximum": 1e15, "default": 1000000, "description": "The maximum number of states in memory, or 0 for no limit."},
    "max_bytes": {"x-mqb-size": true, "type": "integer", "minimum": 1, "maximum": 1e15, "default": 536870912, "description": "The maximum size of the states in memory, in bytes."},
    "on_full": {"type": "string", "enum": ["fail", "evict"], "default": "fail", "description": "Sets what happens at `max_keys` or `max_bytes` without a store. `fail` fails a message that needs more room, and `evict` loses the least recently used states."},
    "time": {"type": "string", "description": "The payload field with the event time for `fields`, as Unix seconds, Unix milliseconds or RFC 3339. If unset, the current time is used."},
    "on_error": {"type": "string", "enum": ["fail", "drop", "pass"], "default": "fail", "description": "Sets what happens when a message cannot be aggregated. `fail` makes it a permanent failure, `drop` discards it, and `pass` forwards it without the result of the failing entry."},
    "read_only": {"type": "boolean", "default": false, "description": "Adds the results to messages without updating the store."}
  },
  "additionalProperties": false
})";
    return all;
}

std::vector<failure> aggregate_factory::mistakes(std::string_view config) const {
    std::vector<failure> out;
    (void)aggregate_rules_of(config, out);
    return out;
}

middleware_factory::footprint aggregate_factory::footprint_of(std::string_view config) const {
    std::vector<failure> none;
    const aggregate_rules all = aggregate_rules_of(config, none);
    if (all.is_read_only) return {};
    return {all.most_bytes, all.has_store ? "redelivered messages are aggregated again" : "all aggregation state is lost"};
}

boost::asio::awaitable<result<std::unique_ptr<batch_stage>>> aggregate_factory::make(const instance_context& context,
                                                                                     const std::string& config, attachments& with) {
    std::vector<failure> none;
    aggregate_rules all = aggregate_rules_of(config, none);
    auto making = with.make_store(context, all.has_store ? "/store" : "");
    const auto made = co_await std::move(making);
    if (!made) co_return made.error();
    co_return std::unique_ptr<batch_stage>{std::make_unique<aggregate_stage>(context, std::move(all))};
}

}  // namespace mqb::core
