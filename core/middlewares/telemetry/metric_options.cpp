#include "core/middlewares/telemetry/metric_options.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/telemetry/step_reporter.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>

namespace mqb::core {

namespace {

constexpr std::size_t max_metric_labels = 10;
constexpr std::size_t max_metric_buckets = 50;
constexpr double max_metric_magnitude = 1e100;  // keeps every sum finite

failure bad_metric_option(std::string pointer, std::string text) { return {status::bad_config, std::move(text), {}, std::move(pointer)}; }

bool is_prometheus_name(std::string_view name) {
    if (name.empty() || name.size() > 200 || base::is_digit(name.front()) || name.starts_with("__")) return false;
    return std::ranges::all_of(name, [](char character) { return base::is_alphanumeric(character) || character == '_'; });
}

result<void> check_metric_names(const metric_definition& definition) {
    const std::string rule = "\" is not valid; use up to 200 letters, digits and underscores, and start with a letter";
    if (!is_prometheus_name(definition.name)) return bad_metric_option("/name", "the name \"" + definition.name + rule);
    if (definition.name == "mqbridge" || definition.name.starts_with("mqbridge_"))
        return bad_metric_option("/name", "the prefix mqbridge_ is reserved for the host's own metrics; choose another name");
    if (definition.labels.size() > max_metric_labels) return bad_metric_option("/labels", "a metric can have at most 10 labels");
    const auto invalid = std::ranges::find_if_not(definition.labels, is_prometheus_name);
    if (invalid != definition.labels.end()) return bad_metric_option("/labels", "the label \"" + *invalid + rule);
    for (const std::string& label : definition.labels)
        if (label == "route" || label == "le" || label == "quantile")
            return bad_metric_option("/labels/" + label, "the labels route, le and quantile are reserved; choose another name");
    return {};
}

result<std::vector<double>> read_bucket_bounds(const boost::json::value* buckets, std::string_view type) {
    const bool is_set = buckets != nullptr && buckets->is_array();
    if (type != "histogram") {
        if (is_set) return bad_metric_option("/buckets", "only a histogram has buckets; add type: histogram");
        return std::vector<double>{};
    }
    if (!is_set) return std::vector<double>{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};
    std::vector<double> bounds;
    for (const boost::json::value& item : buckets->get_array()) {
        boost::system::error_code no_number;
        const auto bound = item.to_number<double>(no_number);
        const bool ascends = bounds.empty() || bound > bounds.back();
        if (no_number || !std::isfinite(bound) || !ascends) return bad_metric_option("/buckets", "buckets must be ascending numbers");
        bounds.push_back(bound);
    }
    if (bounds.empty() || bounds.size() > max_metric_buckets) return bad_metric_option("/buckets", "a histogram needs 1 to 50 buckets");
    return bounds;
}

result<templates::text_template> read_value_template(const boost::json::value* option, const metric_definition& definition) {
    if (option == nullptr || option->is_null()) {
        if (definition.type == "counter") return compile_template_option("1");
        return bad_metric_option({}, "a " + definition.type + R"( needs a value, such as value: "${payload:total}")");
    }
    auto value = compile_template_option(option->is_string() ? std::string{option->get_string()} : boost::json::serialize(*option));
    if (!value || !value->is_constant()) return value;
    const result<double> number = read_metric_value(value->constant(), definition);
    if (number) return value;
    return bad_metric_option("/value", "the value " + number.error().text + R"(; a field is written as "${payload:FIELD}")");
}

}  // namespace

std::string_view metric_step_schema() noexcept {
    return R"json({
  "type": ["string", "object"],
  "x-mqb-traits": {"keeps_payload": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Counts or measures messages for Prometheus.",
    "common": ["name", "type", "value", "labels", "buckets"],
    "examples": [{"options": {"name": "orders_total", "labels": {"country": "${payload:country}"}}}],
    "shorthand": "name"
  },
  "description": "Updates a Prometheus metric for each message, and passes the message on unchanged. `metrics_addr` serves it. A plain string is taken as the name of a counter.",
  "properties": {
    "name": {"type": "string", "description": "The name of the metric. It must not start with `mqbridge_`."},
    "type": {"type": "string", "enum": ["counter", "gauge", "histogram"], "default": "counter", "description": "A counter adds the value, a gauge keeps the last one, and a histogram counts it in a bucket."},
    "value": {"type": ["string", "number"], "x-mqb-template": true, "description": "A number, or a template that gives one. Without it, a counter adds 1."},
    "labels": {"type": "object", "additionalProperties": {"type": "string", "x-mqb-template": true}, "description": "Up to 10 label names, each with the template of its value. The label `route` is added."},
    "buckets": {"type": "array", "items": {"type": "number"}, "description": "The ascending upper bounds of a histogram's buckets. The default is that of Prometheus, from 0.005 to 10."},
    "help": {"type": "string", "description": "The description that Prometheus shows."},
    "max_series": {"type": "integer", "minimum": 1, "maximum": 10000, "default": 1000, "description": "The most combinations of label values in one route. Further ones are recorded with `(other)` in every label."}
  },
  "required": ["name"],
  "additionalProperties": false
})json";
}

result<double> read_metric_value(std::string_view text, const metric_definition& definition) {
    text = base::trim(text);
    if (text == "true") return 1.0;
    if (text == "false") return 0.0;
    double number = 0;
    const char* const end = text.data() + text.size();
    const std::from_chars_result parsed = std::from_chars(text.data(), end, number);
    if (text.empty() || parsed.ptr != end || std::isnan(number)) return failure{status::rejected, "is not a number"};
    if (parsed.ec != std::errc{} || std::abs(number) > max_metric_magnitude) return failure{status::rejected, "is out of range"};
    if (number < 0 && definition.type == "counter") return failure{status::rejected, "is negative, and a counter cannot decrease"};
    return number;
}

result<metric_options> read_metric_options(std::string_view config) {
    const std::string text = config.starts_with('"') ? R"({"name":)" + std::string{config} + '}' : std::string{config};
    const auto fields = config_fields::read(text);
    if (!fields) return fields.error();
    if (!fields->has("name")) return bad_metric_option({}, "needs a name, such as orders_total");

    metric_definition definition;
    definition.name = fields->text("name", {});
    definition.type = fields->text("type", "counter");
    definition.help = fields->text("help", {});
    definition.max_series = fields->has("max_series") ? fields->count("max_series") : 1000;
    auto label_sources = fields->text_map("labels");
    std::ranges::sort(label_sources);
    std::vector<templates::text_template> labels;
    for (const auto& [name, source] : label_sources) {
        auto label = compile_template_option(source);
        if (!label) return label.error();
        definition.labels.push_back(name);
        labels.push_back(std::move(*label));
    }
    if (const auto checked = check_metric_names(definition); !checked) return checked.error();

    const boost::json::value document = boost::json::parse(text);
    auto bounds = read_bucket_bounds(document.as_object().if_contains("buckets"), definition.type);
    if (!bounds) return bounds.error();
    definition.bounds = std::move(*bounds);
    auto value = read_value_template(document.as_object().if_contains("value"), definition);
    if (!value) return value.error();
    return metric_options{std::move(definition), std::move(*value), std::move(labels)};
}

}  // namespace mqb::core
