#include "core/structural/switch.hpp"

#include "core/structural/switch_publisher.hpp"

#include <utility>

namespace mqb::core {

std::string_view switch_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-surface": {
    "summary": "Sends each message to one of several outputs.",
    "common": ["when", "default", "metadata_key", "cases"],
    "examples": [{"options": {"when": [{"if": "total > 100", "to": {"file": {"path": "large.jsonl"}}}], "default": {"file": {"path": "other.jsonl"}}}}]
  },
  "description": "Sends each message to one of several endpoints, selected by a metadata value or by the first condition that is true.",
  "properties": {
    "metadata_key": {"type": "string", "default": "", "description": "The metadata key whose value is looked up in `cases`."},
    "cases": {"type": "object", "additionalProperties": {"x-mqb-endpoint": "publisher"}, "default": {}, "description": "Maps each value of `metadata_key` to an endpoint."},
    "when": {"type": "array", "items": {"type": "object", "properties": {
        "if": {"type": "string", "description": "A boolean expression that is evaluated for each message (see docs/components/expressions.md)."},
        "to": {"x-mqb-endpoint": "publisher", "description": "The endpoint that receives the message if this is the first condition that is true."}
      }, "required": ["if", "to"], "additionalProperties": false}, "default": [], "description": "Conditions that are evaluated in order. Each has an expression in `if` and an endpoint in `to`."},
    "default": {"x-mqb-endpoint": "publisher", "description": "The endpoint for messages that match no case or condition. If unset, such messages fail permanently."}
  },
  "additionalProperties": false
})";
}

result<promises> switch_factory::promise(std::string_view config, side which) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promises{};
}

result<promises> switch_factory::promise_over(std::string_view config, side which, const nested_promises& inside) const {
    const auto wrong = mistakes(config, which);
    if (!wrong.empty()) return wrong.front();
    return promise_of_branches(inside);
}

std::vector<failure> switch_factory::mistakes(std::string_view config, side) const {
    std::vector<failure> out;
    (void)switch_choice::read(config, {}, out);
    return out;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> switch_factory::make_consumer(instance_context, std::string) {
    co_return failure{status::unsupported, "\"switch\" cannot be used on an input"};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> switch_factory::make_publisher(instance_context context, std::string config) {
    if (!context.nested) co_return failure{status::bad_config, "has no endpoints"};
    std::vector<failure> wrong;
    auto choice = switch_choice::read(config, context.nested->all(), wrong);
    if (!choice) co_return wrong.front();
    const auto promised = promise_of_branches(*context.nested);
    if (!promised) co_return promised.error();
    auto making = make_branches(context);
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    stage_log log{context.log, "switch", context.route, context.path};
    co_return std::unique_ptr<publisher>{
        std::make_unique<switch_publisher>(std::move(*made), promised->has(promises::ordered_retry), std::move(*choice), std::move(log))};
}

}  // namespace mqb::core
