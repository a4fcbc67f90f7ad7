#include "core/stateful/weak_join.hpp"

#include "core/expressions/notation.hpp"
#include "core/stateful/join_consumer.hpp"

namespace mqb::core {

namespace {

join_rules join_rules_of(std::string_view config) {
    std::vector<failure> none;
    const config_part all{config, none};
    return {.group_by = std::string{all.text("group_by", {})},
            .branch_by = std::string{all.text("branch_by", {})},
            .required = all.texts("required"),
            .expected = all.count("expected_count"),
            .timeout_ns = all.count("timeout") * 1'000'000,
            .discards = all.text("on_timeout", {}) == "discard",
            .acks_early = all.text("ack", {}) == "on_receive"};
}

}  // namespace

std::string_view weak_join_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"holds_messages": true},
  "x-mqb-surface": {
    "summary": "Joins messages that share a metadata value.",
    "common": ["group_by", "expected_count", "timeout", "branch_by", "on_timeout"],
    "examples": [{"options": {"group_by": "correlation_id", "expected_count": 2, "timeout": "5s"}}]
  },
  "description": "Combines messages that share a metadata value and arrive within a time window into one message.",
  "properties": {
    "group_by": {"type": "string", "minLength": 1, "description": "The metadata key to group by. A message without it fails."},
    "expected_count": {"type": "integer", "minimum": 1, "maximum": 1000000, "description": "The number of messages, or of branches with `branch_by`, that completes a group."},
    "timeout": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "description": "How long a group stays open after its first message."},
    "branch_by": {"type": "string", "minLength": 1, "description": "The metadata key that names the branch of a message. If set, the result is an object with one payload per branch instead of a list."},
    "required": {"type": "array", "items": {"type": "string"}, "description": "The branches that must be present to complete a group. Overrides `expected_count` and requires `branch_by`."},
    "on_timeout": {"type": "string", "enum": ["fire", "discard"], "default": "fire", "description": "Sets what happens to a group that is incomplete at its timeout. `fire` emits it and `discard` drops it."},
    "ack": {"type": "string", "enum": ["on_join", "on_receive"], "default": "on_join", "description": "Sets when the members of a group are acknowledged. `on_join` waits until the joined message is settled. `on_receive` acknowledges on arrival, which makes the route at-most-once."}
  },
  "required": ["group_by", "expected_count", "timeout"],
  "additionalProperties": false
})";
}

std::vector<failure> weak_join_factory::mistakes(std::string_view config) const {
    const join_rules all = join_rules_of(config);
    std::vector<failure> out;
    for (const auto& [pointer, key] : {std::pair{"/group_by", all.group_by}, std::pair{"/branch_by", all.branch_by}})
        if (expressions::notation_of(key) != expressions::notation::path)
            out.push_back({status::bad_config, "must be the name of a metadata key; compute its value in a metadata step", {}, pointer});
    if (!all.required.empty() && all.branch_by.empty())
        out.push_back({status::bad_config, "requires branch_by, the metadata key that names the branch", {}, "/required"});
    return out;
}

result<promises> weak_join_factory::promise(std::string_view config, side which, promises inner) const {
    const join_rules all = join_rules_of(config);
    inner.flags &= ~std::uint32_t{promises::stable_identity};
    if (all.acks_early) {
        inner.flags &= ~std::uint32_t{promises::acknowledges};
    } else {
        inner.holds_messages = static_cast<std::uint32_t>((all.required.empty() ? all.expected : all.required.size()) - 1);
        inner.holds_batches = inner.holds_messages;
    }
    return stateful_factory::promise(config, which, inner);
}

middleware_factory::footprint weak_join_factory::footprint_of(std::string_view config) const {
    return {0, join_rules_of(config).acks_early ? "the members of open groups are lost"
                                                : "the members of open groups are redelivered and may be grouped differently"};
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> weak_join_factory::wrap(instance_context context, std::string config,
                                                                                  consumer& inner) {
    co_return std::unique_ptr<consumer>{std::make_unique<join_consumer>(inner, context, join_rules_of(config))};
}

}  // namespace mqb::core
