// The step `metric`: updates a counter, a gauge or a histogram for each message.
#include "core/middlewares/telemetry/metric_options.hpp"
#include "core/middlewares/telemetry/metric_registry.hpp"
#include "core/middlewares/telemetry/step_reporter.hpp"
#include "core/middlewares/telemetry/steps.hpp"
#include "core/middlewares/telemetry/telemetry_factory.hpp"
#include "core/table_marker.hpp"
#include "core/text/quotations.hpp"

namespace mqb::core {

namespace {

class metric_stage final : public message_stage {
public:
    static result<metric_options> read_options(std::string_view config) { return read_metric_options(config); }

    // A replay counts for the route whose dead letters it sends.
    metric_stage(const instance_context& context, metric_options options)
        : options_(std::move(options)), reporter_(context), labels_(options_.labels.size()),
          family_(metric_registry::of_process().open(context.plugin_route.empty() ? context.route : context.plugin_route,
                                                     options_.definition)) {
        reporter_.use_document(document_);
    }

    staged apply(message& content, std::vector<counted_block>&, std::string&) override {
        if (is_table_marker(content)) return staged::passes;
        document_->pin(content.payload.text());
        std::string value_text;
        const templates::rendering rendered = reporter_.render(value_text, options_.value, content);
        if (!rendered.is_whole()) return skip(templates::why_not(options_.value, rendered), content);
        const result<double> value = read_metric_value(value_text, options_.definition);
        if (!value) return skip("its value " + value.error().text, content);

        render_labels(content);
        // Known keys are safe, so labels that match one need no cleaning.
        if (!family_->record_if_known(series_key(), *value)) record_with_safe_labels(*value);
        if (reporter_.logs(log_level::debug)) log_update(value_text);
        return staged::passes;
    }
    void end_batch() noexcept override { reporter_.trim(); }

private:
    static constexpr std::size_t max_label_bytes = 128;

    staged skip(const std::string& reason, const message& content) {
        family_->count_error();
        if (!std::exchange(has_warned_of_value_, true))
            warn("is not updated: " + mark_quotations(reason, content.payload.text()) +
                 "; mqbridge_metric_errors_total counts further cases");
        return staged::passes;
    }

    void render_labels(const message& content) {
        for (std::size_t i = 0; i < labels_.size(); ++i) {
            labels_[i].clear();
            const templates::rendering rendered = reporter_.render(labels_[i], options_.labels[i], content);
            if (rendered.is_whole() || std::exchange(has_warned_of_label_, true)) continue;
            warn("lacks a value for the label " + options_.definition.labels[i] + ": " +
                 mark_quotations(templates::why_not(options_.labels[i], rendered), content.payload.text()) +
                 "; further cases are not reported");
        }
    }

    const std::string& series_key() {
        key_.clear();
        for (const std::string& label : labels_) key_.append(label).push_back(metric_label_end);
        return key_;
    }

    void record_with_safe_labels(double value) {
        for (std::string& label : labels_) label = reporter_.safe_text(label, max_label_bytes);
        const bool is_admitted = family_->record(series_key(), value);
        if (is_admitted || std::exchange(has_warned_of_overflow_, true)) return;
        warn("has reached max_series (" + std::to_string(options_.definition.max_series) +
             "), so new label values are recorded as \"(other)\"; use labels with fewer values, or raise max_series");
    }

    void log_update(std::string_view value_text) const {
        const metric_definition& definition = options_.definition;
        std::string line = definition.name;
        for (std::size_t i = 0; i < labels_.size(); ++i)
            line.append(i == 0 ? "{" : ",").append(definition.labels[i]).append("=").append(labels_[i]);
        if (!labels_.empty()) line += '}';
        if (definition.bounds.empty())
            line += definition.is_gauge() ? " = " : " + ";
        else
            line += " observes ";
        line += reporter_.safe_text(value_text, max_label_bytes);
        reporter_.write(log_level::debug, line);
    }

    void warn(const std::string& problem) const { reporter_.warn("metric: " + options_.definition.name + ' ' + problem); }

    const metric_options options_;
    const std::shared_ptr<expressions::json_document> document_ = std::make_shared<expressions::json_document>();
    step_reporter reporter_;
    std::vector<std::string> labels_;  // the values for the current message
    std::string key_;
    const std::shared_ptr<metric_family> family_;
    bool has_warned_of_value_ = false;
    bool has_warned_of_label_ = false;
    bool has_warned_of_overflow_ = false;
};

}  // namespace

std::shared_ptr<middleware_factory> make_metric_factory() {
    return std::make_shared<telemetry_factory<metric_stage>>("metric", metric_step_schema());
}

bool is_metric_step(std::string_view name, const CustomMiddlewareFactory& steps) {
    return dynamic_cast<const telemetry_factory<metric_stage>*>(steps.find(name).get()) != nullptr;
}

}  // namespace mqb::core
