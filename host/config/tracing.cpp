#include "host/config/tracing.hpp"

#include "core/text/lenient_json.hpp"
#include "host/config/surface/option_forms.hpp"

#include <boost/json/serialize.hpp>

namespace mqb::config {

namespace {

constexpr std::string_view journal_schema_text = R"({
  "type": "object", "additionalProperties": false,
  "description": "Records the outcome of each message for `mqbridge trace`.",
  "properties": {
    "enabled": {"type": "boolean", "default": true, "description": "Whether outcomes are recorded."},
    "max_bytes": {"type": "integer", "minimum": 1048576, "x-mqb-size": true, "default": 1073741824, "description": "The size at which the oldest entries are removed."},
    "max_age": {"type": "string", "x-mqb-duration": 1, "minimum": 1000, "maximum": 315360000000, "default": "7d", "description": "The age at which entries are removed."}
  }
})";

core::trace_definition journal_limits_of(const service_setting& setting, findings& found) {
    core::trace_definition limits;
    if (!setting.value) return limits;
    std::vector<std::string> no_secrets;
    const node_ptr given = normalised_options(setting.value, journal_schema(), setting.where, found);
    const std::string text = validation{found, no_secrets}.check(*given, journal_schema(), setting.where);
    const boost::json::value options = core::lenient::parse(text);
    if (core::lenient::member(options, "enabled") == false) return limits;
    limits.journal_bytes = core::lenient::number(options, "max_bytes");
    limits.journal_age_ms = core::lenient::number(options, "max_age");
    return limits;
}

}  // namespace

const schema& journal_schema() {
    static const std::shared_ptr<const schema> options = read_schema(journal_schema_text).value();
    return *options;
}

tracing_plan plan_tracing(const settings& given, endpoint_planner& planner, findings& found) {
    tracing_plan tracing{journal_limits_of(given.journal, found), std::nullopt};
    if (!given.otel.value) return tracing;
    typed_config step{"otel", given.otel.where.at, given.otel.value, given.otel.where.path};
    tracing.step = planner.plan_shared_step(std::move(step));
    if (tracing.step && !core::lenient::member(core::lenient::parse(tracing.step->config), "propagate").is_bool()) {
        found.error(given.otel.where.at, given.otel.where.path, "needs the plugin otel of this version of mqbridge");
        tracing.step.reset();
    }
    return tracing;
}

void apply_tracing(const tracing_plan& tracing, core::route_definition& route) {
    route.trace.journal_bytes = tracing.journal.journal_bytes;
    route.trace.journal_age_ms = tracing.journal.journal_age_ms;
    if (!tracing.step) return;
    route.trace.otel_config = tracing.step->config;
    if (!route.requires_exactly_once) return;
    // A new traceparent would make a redelivered message differ from the one that was written.
    boost::json::value options = core::lenient::parse(tracing.step->config);
    options.as_object()["propagate"] = false;
    route.trace.otel_config = boost::json::serialize(options);
}

void add_tracing_step(core::route_definition& route, const core::CustomMiddlewareFactory& types) {
    if (route.trace.otel_config.empty()) return;
    std::vector<core::middleware_definition>& steps = route.input.middlewares;
    const auto first = steps.empty() ? nullptr : types.find(steps.back().type);
    const bool is_second = first && first->stands_next_to_source();
    core::middleware_definition& step = *steps.emplace(is_second ? std::prev(steps.end()) : steps.end());
    step.type = "otel";
    step.config = route.trace.otel_config;
    step.path = tracing_step_path;
}

}  // namespace mqb::config
