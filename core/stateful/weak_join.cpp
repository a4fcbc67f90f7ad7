#include "core/stateful/weak_join.hpp"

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
            .timeout_ns = all.count("timeout_ms") * 1'000'000,
            .discards = all.text("on_timeout", {}) == "discard",
            .acks_early = all.text("ack", {}) == "on_receive"};
}

}  // namespace

std::string_view weak_join_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "description": "makes one message of those that have the same value in a metadata key and come within a time",
  "properties": {
    "group_by": {"type": "string", "minLength": 1, "description": "the metadata key; messages without it are the group `default`"},
    "expected_count": {"type": "integer", "minimum": 1, "maximum": 1000000, "description": "so many messages, or branches, make a group complete"},
    "timeout_ms": {"type": "integer", "minimum": 0, "maximum": 1000000000, "description": "how long the first message of a group waits for the others"},
    "branch_by": {"type": "string", "minLength": 1, "description": "a metadata key: the result is an object with one payload for each of its values, instead of a list"},
    "required": {"type": "array", "items": {"type": "string"}, "description": "the branches that make a group complete, instead of their number"},
    "on_timeout": {"type": "string", "enum": ["fire", "discard"], "default": "fire", "description": "what becomes of a group that is not complete in time"},
    "ack": {"type": "string", "enum": ["on_join", "on_receive"], "default": "on_join", "description": "when members are acknowledged; `on_receive` makes the route at most once"}
  },
  "required": ["group_by", "expected_count", "timeout_ms"],
  "additionalProperties": false
})";
}

std::vector<failure> weak_join_factory::mistakes(std::string_view config) const {
    const join_rules all = join_rules_of(config);
    if (all.required.empty() || !all.branch_by.empty()) return {};
    return {{status::bad_config, "needs branch_by beside it: the metadata key that names the branch", {}, "/required"}};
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
                                                : "the members of open groups come again, and may be grouped in another way"};
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> weak_join_factory::wrap(instance_context context, std::string config,
                                                                                  consumer& inner) {
    co_return std::unique_ptr<consumer>{std::make_unique<join_consumer>(inner, context, join_rules_of(config))};
}

}  // namespace mqb::core
