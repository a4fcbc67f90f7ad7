#include "core/middlewares/retry/retry.hpp"

#include "core/middlewares/retry/ordered_retry_publisher.hpp"
#include "core/middlewares/retry/retry_publisher.hpp"

namespace mqb::core {

std::string_view retry_factory::schema() const noexcept {
    return R"json({
  "type": ["object", "null"],
  "x-mqb-traits": {"keeps_payload": true, "retries": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Resends failed messages with backoff.",
    "common": ["max_attempts", "initial_interval", "max_interval", "on_exhausted"],
    "examples": [{"options": {"max_attempts": 5}}],
    "terms": {"takes_dead_letters": "'dlq.endpoint' in place.within or 'dead_letters.endpoint' in place.within"},
    "rules": [{"option": "on_exhausted", "value": "fail", "when": "route.max_deliveries == 0 and not <takes_dead_letters>"},
              {"option": "max_interval", "expression": "initial_interval > 86400000 ? string(initial_interval) + 'ms' : '1d'", "when": "(initial_interval ?? 0) > 5000",
               "description": "It is a day, and at least `initial_interval`, if that exceeds five seconds."}]
  },
  "description": "Resends messages after a retryable failure, with exponential backoff. Permanent failures are not retried, and reconnecting uses no attempts.",
  "properties": {
    "max_attempts": {"type": "integer", "minimum": 0, "maximum": 4294967295, "default": 3, "description": "The maximum number of attempts, including the first. 0 is treated as 1."},
    "initial_interval": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "default": "100ms", "description": "The backoff after the first attempt."},
    "max_interval": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "default": "5s", "description": "The maximum backoff between attempts."},
    "multiplier": {"type": "number", "minimum": 0, "default": 2.0, "x-mqb-warnings": [{"below": 1, "text": "is below 1, so each backoff is shorter than the one before"}], "description": "The factor by which the backoff grows after each attempt."},
    "jitter": {"type": "number", "minimum": 0, "maximum": 1, "default": 0.2, "description": "The fraction by which each backoff is randomly lengthened or shortened. 0 disables jitter."},
    "max_elapsed": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "default": "0s", "description": "The time after the first attempt beyond which no further attempt starts. `0s` means no limit."},
    "on_exhausted": {"type": "string", "enum": ["redeliver", "fail"], "default": "redeliver", "description": "Sets what happens after the last attempt, unless a `dlq` step takes the message. `fail` applies the route's error policy, which makes a dead letter by default. `redeliver` starts the attempts again, up to the route's `max_deliveries`."}
  },
  "additionalProperties": false
})json";
}

// What is sent again comes late, as it would without this, unless the inner side keeps its place: then this does.
result<promises> retry_factory::promise(std::string_view config, side, promises inner) const {
    if (const auto policy = retry_policy::read(config); !policy) return policy.error();
    inner.flags &= ~std::uint32_t{promises::transactional};  // a send that was refused in part goes on in parts
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> retry_factory::wrap(instance_context context, std::string config,
                                                                               publisher& inner) {
    const auto policy = retry_policy::read(config);
    if (!policy) co_return policy.error();
    std::unique_ptr<retry_handover> handover;
    if (context.notes) handover = std::make_unique<retry_handover>(*context.notes, context.path, context.clock, context.serves_step);
    std::unique_ptr<publisher> made;
    if (context.inner.has(promises::ordered_retry))
        made = std::make_unique<ordered_retry_publisher>(inner, *policy, context.box, context.clock, context.links, std::move(handover));
    else
        made = std::make_unique<retry_publisher>(inner, *policy, context.clock, context.inner.has(promises::ordered), context.links,
                                                 std::move(handover));
    co_return std::move(made);
}

}  // namespace mqb::core
