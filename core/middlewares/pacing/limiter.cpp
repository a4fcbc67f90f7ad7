#include "core/middlewares/pacing/limiter.hpp"

#include "core/middlewares/config_fields.hpp"

#include <cmath>

namespace mqb::core {

std::string_view limiter_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"keeps_payload": true},
  "description": "Limits the message rate. Each batch waits in proportion to its size, and idle time does not allow a later burst.",
  "properties": {
    "messages_per_second": {"type": "number", "minimum": 0.000000001, "description": "The maximum rate, greater than 0. A batch of n messages waits n/messages_per_second seconds, after it is read from an input or before it is sent to an output."}
  },
  "required": ["messages_per_second"],
  "additionalProperties": false
})";
}

result<std::shared_ptr<pace>> limiter_factory::make(std::string_view config) const {
    const auto fields = config_fields::read(config);
    if (!fields) return fields.error();
    const double rate = fields->number("messages_per_second").value_or(0);
    if (!std::isfinite(rate) || rate <= 0)
        return failure{status::bad_config, "messages_per_second: must be a finite number greater than 0"};
    return pace::of_messages(rate);
}

}  // namespace mqb::core
