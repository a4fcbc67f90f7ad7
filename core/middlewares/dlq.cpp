#include "core/middlewares/dlq.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/dlq_publisher.hpp"

namespace mqb::core {

namespace {

bool dlq_keeps_retry_order(std::string_view config, const promises& inner) {
    const auto fields = config_fields::read(config);
    return inner.has(promises::ordered_retry) && fields && fields->truth("keep_order", false);
}

}  // namespace

std::string_view dlq_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"keeps_payload": true, "takes_failures": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Sends failed messages to another endpoint; list it above `retry`.",
    "common": ["endpoint"],
    "examples": [{"options": {"endpoint": {"file": {"path": "failed.jsonl"}}}}],
    "rules": [{"option": "keep_order", "value": true, "when": "route.ordered or 'overwrites_keys' in route.output",
               "description": "It is on in an ordered route, and if the output overwrites keys."}]
  },
  "description": "Sends a message to a dead-letter endpoint if it failed permanently, or if a `retry` step nearer to the output has used up its attempts. In `steps`, list `dlq` above `retry`.",
  "properties": {
    "endpoint": {"x-mqb-endpoint": "publisher", "description": "The endpoint that receives dead letters. Each one has the metadata `mq_bridge.dlq.error`, `mq_bridge.dlq.route` and `mq_bridge.dlq.timestamp_ms`, and its origin in `mq_bridge.dlq.source.*`."},
    "keep_order": {"type": "boolean", "default": false, "description": "Keeps retried messages in order if the output does. The route then waits while `endpoint` fails."}
  },
  "required": ["endpoint"],
  "additionalProperties": false
})";
}

// Without keep_order, a retried message can arrive late, but as many sends as before may be in flight. A dead letter may come twice.
result<promises> dlq_factory::promise(std::string_view config, side, promises inner) const {
    if (inner.has(promises::ordered_retry) && !dlq_keeps_retry_order(config, inner)) {
        inner.flags &= ~std::uint32_t{promises::ordered_retry};
        inner.flags |= promises::concurrent;
    }
    inner.flags &= ~std::uint32_t{promises::idempotent | promises::transactional};
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> dlq_factory::wrap(instance_context context, std::string config,
                                                                             publisher& inner) {
    if (!context.nested) co_return failure{status::bad_config, "needs an endpoint"};
    auto making = context.nested->make_publisher("/endpoint");
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    const bool keeps_retry_order = dlq_keeps_retry_order(config, context.inner);
    co_return std::unique_ptr<publisher>{
        std::make_unique<dlq_publisher>(inner, std::move(*made), context.route, context.box, context.clock, keeps_retry_order)};
}

}  // namespace mqb::core
