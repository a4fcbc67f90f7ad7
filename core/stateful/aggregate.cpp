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
    if (!part.has("key")) part.complain("key", "missing: a template that says which state a message belongs to");
    if (part.text("into", {}) == "$") part.complain("into", "has to name a field");
    auto fields = part.text_map("fields");
    if (fields.empty() != part.has("expression")) part.complain({}, "needs either \"expression\" or \"fields\"");
    if (!fields.empty() && part.has("output")) part.complain("output", "goes with \"expression\", not with \"fields\"");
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
    out.at_failure = on_error == "skip" ? verdict::goes_on : on_error == "drop" ? verdict::discarded : verdict::refused;
    out.has_store = all.nests("store");
    out.is_read_only = all.truth("read_only", false);
    out.is_only_writer = all.text("consistency", {}) == "single_writer";
    out.most_keys = all.count("max_keys");
    out.most_bytes = all.count("max_bytes");
    if (!out.has_store && out.is_read_only) all.complain("read_only", "needs \"store\" beside it: the states that it reads");
    if (!out.has_store && !out.is_only_writer)
        all.complain({}, "without a \"store\" the states live in this process only: name one, or say \"consistency: single_writer\"");
    return out;
}

}  // namespace

std::string_view aggregate_factory::schema() const noexcept {
    static const std::string entry = R"json(
    "key": {"type": "string", "x-mqb-template": true, "description": "which state a message belongs to"},
    "into": {"type": "string", "description": "the field that gets the result, with dots between names"},
    "fields": {"type": "object", "additionalProperties": {"type": "string"}, "description": "names and functions, such as `total: sum(amount)`"},
    "expression": {"type": "string", "description": "instead of `fields`: the new state, made of the message and `state`, which is null at first"},
    "output": {"type": "string", "description": "with `expression`: the result, made of the message and `state`; without it, the state"},
    "emit": {"type": "string", "enum": ["updated", "previous"], "default": "updated", "description": "whether the result is of the state after the message or before it"})json";
    static const std::string all = R"({
  "type": "object",
  "description": "keeps a state for each key, lets each message change it, and writes it into the payload",
  "properties": {)" + entry + R"(,
    "entries": {"type": "array", "description": "more states that the same message changes", "items": {"type": "object", "additionalProperties": false, "properties": {)" +
                                   entry + R"(}}},
    "store": {"x-mqb-store": "aggregate", "description": "where states are kept: the path of a folder, or a URL as docs/stores.md describes"},
    "consistency": {"type": "string", "enum": ["shared", "single_writer"], "default": "shared", "description": "`single_writer`: nobody else changes these states; it needs no store"},
    "max_keys": {"type": "integer", "minimum": 0, "maximum": 1e15, "default": 1000000, "description": "states in memory, 0: any number; without a store one that has to make room is forgotten"},
    "max_bytes": {"x-mqb-size": true, "type": "integer", "minimum": 1, "maximum": 1e15, "default": 536870912, "description": "the same in bytes"},
    "time": {"type": "string", "description": "for `fields`: the field with the time of the event, as seconds or ms since 1970 or in RFC 3339; without it, the clock"},
    "on_error": {"type": "string", "enum": ["fail", "drop", "skip"], "default": "fail", "description": "a message that an entry cannot take is a permanent failure, is discarded, or goes on without that entry"},
    "read_only": {"type": "boolean", "default": false, "description": "messages get their results, and the store stays as it is"}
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
    return {all.most_bytes, all.has_store ? "what comes again is counted again" : "all its states begin anew"};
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
