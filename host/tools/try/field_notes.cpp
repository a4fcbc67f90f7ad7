#include "host/tools/try/field_notes.hpp"

#include "core/expressions/evaluator.hpp"
#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/scalar.hpp"

#include <fmt/format.h>

namespace mqb::host {

namespace {

void add_fields_of(const std::string& source, std::vector<core::watched_field>& fields) {
    const auto expression = core::expressions::compile(source, core::expressions::purpose::transform);
    if (expression) core::add_watched_fields(*expression, core::reliance::expected, false, fields);
}

std::string absent_fields_warning(const std::string& source, const std::vector<step_record*>& records) {
    std::vector<core::watched_field> fields;
    add_fields_of(source, fields);
    if (fields.empty()) return {};
    core::absent_field_watch watch{std::move(fields)};
    for (const step_record* const record : records) watch.observe(to_message(record->before).get());
    watch.finish(nullptr);
    return watch.take_warning();
}

void warn_of_step_fields(const core::middleware_definition& step, const scrubber& secrets, try_report& report) {
    std::vector<step_record*> records = report.records_at(step.path);
    if (const std::string warning = absent_fields_warning(step.when, records); !warning.empty())
        report.warnings.push_back(secrets.clean(step.path + ": when: " + warning));
    const boost::json::value options = core::lenient::parse(step.config);
    const boost::json::object* const mapping = core::lenient::member(options, "mapping").if_object();
    if (step.type != "transform" || (mapping != nullptr && !mapping->empty())) return;  // its expression reads the mapping's result
    std::erase_if(records, [](const step_record* record) { return record->result == step_result::skipped; });
    const std::string source = options.is_string() ? std::string{options.get_string()} : core::lenient::text(options, "expression");
    const std::string warning = secrets.clean(absent_fields_warning(source, records));
    const auto is_same = [&](const std::string& line) { return line.starts_with(step.path) && line.find(warning) != std::string::npos; };
    if (!warning.empty() && std::ranges::none_of(report.warnings, is_same)) report.warnings.push_back(step.path + ": " + warning);
}

std::string field_expression(const core::watched_field& field) {
    std::string source = field.is_metadata ? "meta" : "$root";
    for (const auto& step : field.path.steps) {
        const std::string* const key = std::get_if<std::string>(&step);
        source += fmt::format("[{}]", key != nullptr ? config::json_string(*key) : std::to_string(std::get<std::uint32_t>(step)));
    }
    return source;
}

void note_switch_values(const core::endpoint_definition& choice, const std::string& default_path, try_report& report) {
    const boost::json::value options = core::lenient::parse(choice.config);
    std::vector<core::watched_field> fields;
    if (const std::string key = core::lenient::text(options, "metadata_key"); !key.empty()) fields.push_back({{{key}}, true});
    for (const boost::json::value& rule : core::lenient::items(options, "when")) add_fields_of(core::lenient::text(rule, "if"), fields);
    std::vector<step_record*> unmatched;
    for (message_history& history : report.messages) {
        const auto record = std::ranges::find(history.steps, choice.path, &step_record::path);
        const auto is_in_default = [&](const step_record& later) { return later.path.starts_with(default_path); };
        if (std::any_of(record, history.steps.end(), is_in_default)) unmatched.push_back(&*record);
    }
    core::expressions::evaluator evaluator;
    for (const core::watched_field& field : fields) {
        const std::string source = field_expression(field);
        const auto expression = core::expressions::compile(source, core::expressions::purpose::transform);
        if (!expression) continue;
        for (step_record* const record : unmatched) {
            const core::owned_message message = to_message(record->before);
            const auto value = evaluator.json(*expression, message.get());
            if (value) record->notes.push_back(fmt::format("no match: {} is {}", field.is_metadata ? source : field.path.text(), *value));
        }
    }
}

}  // namespace

void add_field_notes(const core::endpoint_definition& endpoint, const scrubber& secrets, try_report& report) {
    for (const core::middleware_definition& step : endpoint.middlewares) {
        warn_of_step_fields(step, secrets, report);
        for (const core::nested_definition& nested : step.nested) add_field_notes(nested.endpoint, secrets, report);
    }
    for (const core::nested_definition& nested : endpoint.nested) {
        if (endpoint.type == "switch" && nested.where == "/default") note_switch_values(endpoint, nested.endpoint.path, report);
        add_field_notes(nested.endpoint, secrets, report);
    }
}

}  // namespace mqb::host
