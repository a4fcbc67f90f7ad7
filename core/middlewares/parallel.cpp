#include "core/middlewares/parallel.hpp"

#include "core/passing.hpp"

namespace mqb::core {

namespace {

class parallel_marker_factory final : public middleware_factory {
public:
    std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    std::string_view schema() const noexcept override {
        return R"({
  "type": ["object", "null"],
  "x-mqb-traits": {"keeps_payload": true, "warning": "has no effect; stateless steps use several cores without it, and \"lookup\" has the option concurrency", "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Has no effect; stateless steps run in parallel without it.",
    "without_effect": true
  },
  "description": "Accepted for compatibility with mq-bridge and has no effect. Stateless steps use several cores without it.",
  "properties": {
    "max_in_flight": {"type": "integer", "minimum": 1, "description": "Ignored, like the step."}
  },
  "additionalProperties": false
})";
    }
    result<promises> promise(std::string_view, side, promises inner) const override { return inner; }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context, std::string, consumer& inner) override {
        co_return std::unique_ptr<consumer>{std::make_unique<passing_consumer>(inner)};
    }
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context, std::string, publisher& inner) override {
        co_return std::unique_ptr<publisher>{std::make_unique<passing_publisher>(inner)};
    }
};

}  // namespace

std::shared_ptr<middleware_factory> make_parallel_factory() { return std::make_shared<parallel_marker_factory>(); }

}  // namespace mqb::core
