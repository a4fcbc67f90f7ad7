#include "core/middlewares/pacing/limiter.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/pacing/limited_consumer.hpp"
#include "core/middlewares/pacing/limited_publisher.hpp"

#include <cmath>

namespace mqb::core {

namespace {

result<std::shared_ptr<rate_limit>> read_rate_limit(std::string_view config) {
    const auto fields = config_fields::read(config);
    if (!fields) return fields.error();
    const double rate = fields->number("messages_per_second").value_or(0);
    if (!std::isfinite(rate) || rate <= 0)
        return failure{status::bad_config, "messages_per_second: must be a finite number greater than 0"};
    if (!fields->has("burst")) return std::make_shared<rate_limit>(rate, std::nullopt);
    const double burst = fields->number("burst").value_or(0);
    if (burst < 1 || burst > 1e9) return failure{status::bad_config, "burst: must be a number from 1 to 1000000000"};
    return std::make_shared<rate_limit>(rate, static_cast<std::uint32_t>(burst));
}

// Standard input acknowledges too, but cannot be read again.
bool redelivers_after_stop(const promises& input) {
    const bool may_be_pipe = input.has(promises::finite) && input.has(promises::needs_polling) && !input.has(promises::keeps_position);
    return input.has(promises::acknowledges) && !input.has(promises::emptied_at_stop) && !may_be_pipe;
}

limited_publisher::settings limiter_settings(const instance_context& context) {
    limited_publisher::settings chosen;
    chosen.keeps_retry_order = context.inner.has(promises::ordered_retry);
    // A worker learns of a failure late, so its next part could overtake the failed one.
    const bool may_overlap = context.concurrency == 1 && context.inner.has(promises::concurrent | promises::ordered_retry);
    if (may_overlap) chosen.max_parts = context.send_window;
    if (redelivers_after_stop({.flags = context.input_flags}))
        chosen.stop_grace_ns = std::uint64_t{context.shutdown_timeout_ms} * 1'000'000 / 5;
    return chosen;
}

}  // namespace

std::string_view limiter_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"refuses_on_error": "never fails a message; remove the key", "keeps_payload": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Limits the messages per second.",
    "common": ["messages_per_second", "burst"],
    "examples": [{"options": {"messages_per_second": 10}}]
  },
  "description": "Limits the message rate, whatever the batch size. The first message passes at once, and no second has more than the rate plus the burst.",
  "properties": {
    "messages_per_second": {"type": "number", "minimum": 0.000000001, "description": "The maximum rate, greater than 0."},
    "burst": {"type": "integer", "minimum": 1, "maximum": 1000000000, "description": "How many messages pass together. By default it is a twentieth of the rate and at least 1, and batches grow beyond it if a slow endpoint would otherwise lower the rate."}
  },
  "required": ["messages_per_second"],
  "additionalProperties": false
})";
}

result<promises> limiter_factory::promise(std::string_view config, side which, promises inner) const {
    if (const auto limit = read_rate_limit(config); !limit) return limit.error();
    if (which == publisher_side) inner.flags &= ~std::uint32_t{promises::transactional};  // a send goes on in parts
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> limiter_factory::wrap(instance_context context, std::string config,
                                                                                consumer& inner) {
    const auto limit = read_rate_limit(config);
    if (!limit) co_return limit.error();
    co_return std::unique_ptr<consumer>{
        std::make_unique<limited_consumer>(inner, limits_.get(context, *limit), context.clock, context.links)};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> limiter_factory::wrap(instance_context context, std::string config,
                                                                                 publisher& inner) {
    const auto limit = read_rate_limit(config);
    if (!limit) co_return limit.error();
    co_return std::unique_ptr<publisher>{
        std::make_unique<limited_publisher>(inner, limits_.get(context, *limit), limiter_settings(context), context.clock, context.links)};
}

}  // namespace mqb::core
