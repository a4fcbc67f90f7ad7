// The step `log`: writes one line for each message.
#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/telemetry/step_reporter.hpp"
#include "core/middlewares/telemetry/steps.hpp"
#include "core/middlewares/telemetry/telemetry_factory.hpp"
#include "core/table_marker.hpp"
#include "core/text/quotations.hpp"

namespace mqb::core {

namespace {

constexpr std::string_view log_step_schema = R"({
  "type": ["string", "object"],
  "x-mqb-template": true,
  "x-mqb-traits": {"keeps_payload": true, "in_comparison": "omit"},
  "x-mqb-surface": {
    "summary": "Logs a line for each message.",
    "common": ["message", "level"],
    "examples": [{"options": {"message": "order ${payload:id}"}}],
    "shorthand": "message"
  },
  "description": "Writes a line to the host's log for each message, and passes the message on unchanged. A plain string is taken as `message`.",
  "properties": {
    "message": {"type": "string", "minLength": 1, "x-mqb-template": true, "description": "The template of the line. `${message:payload}` is the whole payload."},
    "level": {"type": "string", "enum": ["debug", "info", "warning", "error"], "default": "info", "description": "The level of the line. Below the host's log level, the template is not evaluated."}
  },
  "required": ["message"],
  "additionalProperties": false
})";

log_level log_level_named(std::string_view name) {
    if (name == "debug") return log_level::debug;
    if (name == "warning") return log_level::warning;
    return name == "error" ? log_level::error : log_level::info;
}

class log_stage final : public message_stage {
public:
    struct options {
        templates::text_template line;
        log_level level;
    };

    static result<options> read_options(std::string_view config) {
        const std::string text{config};
        const auto fields = config_fields::read(text.starts_with('"') ? R"({"message":)" + text + '}' : text);
        if (!fields) return fields.error();
        const std::string_view source = fields->text("message", {});
        if (source.empty()) return failure{status::bad_config, R"(needs a message, such as "order ${payload:id}")"};
        auto line = compile_template_option(source);
        if (!line) return line.error();
        return options{std::move(*line), log_level_named(fields->text("level", {}))};
    }

    log_stage(const instance_context& context, options chosen) : options_(std::move(chosen)), reporter_(context) {}

    staged apply(message& content, std::vector<counted_block>&, std::string&) override {
        if (!reporter_.logs(options_.level) || is_table_marker(content)) return staged::passes;
        std::string line;
        const templates::rendering rendered = reporter_.render(line, options_.line, content);
        reporter_.write(options_.level, reporter_.safe_text(line, max_line_bytes));
        if (!rendered.is_whole() && !std::exchange(has_warned_, true))
            reporter_.warn(
                "log: the line is incomplete: " + mark_quotations(templates::why_not(options_.line, rendered), content.payload.text()) +
                "; further cases are not reported");
        return staged::passes;
    }
    void end_batch() noexcept override { reporter_.trim(); }

private:
    static constexpr std::size_t max_line_bytes = 2000;

    const options options_;
    step_reporter reporter_;
    bool has_warned_ = false;
};

}  // namespace

std::shared_ptr<middleware_factory> make_log_factory() { return std::make_shared<telemetry_factory<log_stage>>("log", log_step_schema); }

bool is_log_step(std::string_view name, const CustomMiddlewareFactory& steps) {
    return dynamic_cast<const telemetry_factory<log_stage>*>(steps.find(name).get()) != nullptr;
}

}  // namespace mqb::core
