#include "core/middlewares/pacing/delay.hpp"

#include "core/middlewares/config_fields.hpp"

namespace mqb::core {

std::string_view delay_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"refuses_on_error": "never fails a message; remove the key", "refuses_when": "waits once for each batch; use a limiter, or put it in a branch of a switch", "keeps_payload": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Waits before each batch.",
    "common": ["delay"],
    "examples": [{"options": {"delay": "100ms"}}]
  },
  "description": "Waits for a fixed time before each receive or send, regardless of the batch size. The waits do not overlap.",
  "properties": {
    "delay": {"type": "string", "x-mqb-duration": 1, "minimum": 0, "maximum": 1000000000, "description": "The delay before each batch. `0s` disables it."}
  },
  "required": ["delay"],
  "additionalProperties": false
})";
}

result<std::shared_ptr<pace>> delay_factory::make(std::string_view config) const {
    const auto fields = config_fields::read(config);
    if (!fields) return fields.error();
    const auto ms = fields->number("delay");
    if (!ms || *ms < 0) return failure{status::bad_config, "delay: must be a duration"};
    return pace::of_calls(static_cast<std::uint64_t>(*ms * 1e6));
}

}  // namespace mqb::core
