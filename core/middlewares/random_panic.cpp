#include "core/middlewares/random_panic.hpp"

#include "core/middlewares/faulty_consumer.hpp"
#include "core/middlewares/faulty_publisher.hpp"

#include <utility>

namespace mqb::core {

std::string_view random_panic_factory::schema() const noexcept {
    return R"({
  "type": ["object", "null"],
  "x-mqb-surface": {
    "summary": "Injects failures to test a route.",
    "common": ["mode", "trigger_on_message", "enabled"],
    "examples": [{"options": {"mode": "timeout", "trigger_on_message": 3, "enabled": false}}]
  },
  "description": "Injects failures into receives or sends, to test a route's error handling. The route must set `allow_fault_injection: true`.",
  "properties": {
    "mode": {"type": "string", "enum": ["panic", "disconnect", "timeout", "json_format_error", "nack"], "default": "panic", "description": "The kind of failure to inject."},
    "trigger_on_message": {"type": "integer", "minimum": 1, "maximum": 1000000000, "description": "The number of the one receive or send call (batch) that fails, counted from 1. By default every call fails."},
    "enabled": {"type": "boolean", "default": true, "description": "Whether failures are injected. If false, all messages pass unchanged."}
  },
  "additionalProperties": false
})";
}

result<promises> random_panic_factory::promise(std::string_view config, side which, promises inner) const {
    if (const auto setting = fault_setting::read(config); !setting) return setting.error();
    if (which == publisher_side) inner.flags &= ~std::uint32_t{promises::transactional};
    return inner;
}

bool random_panic_factory::injects_faults(std::string_view config) const {
    const auto setting = fault_setting::read(config);
    return setting && setting->is_enabled;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> random_panic_factory::wrap(instance_context context, std::string config,
                                                                                     consumer& inner) {
    const auto setting = fault_setting::read(config);
    if (!setting) co_return setting.error();
    if (!setting->is_enabled) co_return std::unique_ptr<consumer>{std::make_unique<passing_consumer>(inner)};
    auto plan = plans_.get(context, std::make_shared<fault_plan>(*setting));
    stage_log log{context.log, "random_panic", context.route, context.path};
    co_return std::unique_ptr<consumer>{
        std::make_unique<faulty_consumer>(inner, std::move(plan), context.box, context.clock, std::move(context.path), std::move(log))};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> random_panic_factory::wrap(instance_context context, std::string config,
                                                                                      publisher& inner) {
    const auto setting = fault_setting::read(config);
    if (!setting) co_return setting.error();
    if (!setting->is_enabled) co_return std::unique_ptr<publisher>{std::make_unique<passing_publisher>(inner)};
    auto plan = plans_.get(context, std::make_shared<fault_plan>(*setting));
    co_return std::unique_ptr<publisher>{std::make_unique<faulty_publisher>(inner, std::move(plan), context.box, std::move(context.path))};
}

}  // namespace mqb::core
