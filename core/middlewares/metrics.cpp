#include "core/middlewares/metrics.hpp"

#include "core/passing.hpp"

namespace mqb::core {

std::string_view metrics_factory::schema() const noexcept {
    return R"({
  "type": ["object", "null"],
  "x-mqb-traits": {"keeps_payload": true, "warning": "exports nothing; every route is counted without it, and metrics_addr serves the metrics. To count by content, use the step \"metric\"", "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Has no effect; see `metric`.",
    "without_effect": true
  },
  "description": "Accepted for compatibility with mq-bridge and has no effect. Every route always collects metrics, and the step `metric` adds your own.",
  "properties": {},
  "additionalProperties": false
})";
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> metrics_factory::wrap(instance_context, std::string, consumer& inner) {
    co_return std::unique_ptr<consumer>{std::make_unique<passing_consumer>(inner)};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> metrics_factory::wrap(instance_context, std::string, publisher& inner) {
    co_return std::unique_ptr<publisher>{std::make_unique<passing_publisher>(inner)};
}

}  // namespace mqb::core
