#include "host/tools/try/template_notes.hpp"

#include "core/route/component_description.hpp"
#include "core/templates/renderer.hpp"
#include "core/text/lenient_json.hpp"

#include <mqb/base/url.hpp>

#include <fmt/format.h>

namespace mqb::host {

namespace {

struct option_template {
    std::string option;
    core::templates::text_template text;
    bool is_shown = false;  // only a destination is, because other options may hold credentials
};

void collect_option_templates(const std::string& option, const boost::json::value& value, const boost::json::value& schema,
                              std::vector<option_template>& found) {
    namespace lenient = core::lenient;
    if (value.is_object()) {
        for (const auto& member : value.get_object()) {
            const std::string key{member.key()};
            const boost::json::value& property = lenient::member(lenient::member(schema, "properties"), key);
            collect_option_templates(option.empty() ? key : fmt::format("{}.{}", option, key), member.value(), property, found);
        }
    }
    if (!value.is_string()) return;
    const std::string source{value.get_string()};
    const std::string kind = lenient::text(schema, "x-mqb-template");
    const bool is_name = lenient::member(schema, "x-mqb-separators").is_string();
    const bool takes_any_name = lenient::member(schema, "x-mqb-any-name") == true;
    const auto compiled = is_name ? core::templates::compile_destination(source, lenient::text(schema, "x-mqb-separators"), takes_any_name)
                                  : core::templates::compile(source, core::templates::escaping_named(kind));
    if (!compiled || !compiled->reads_message()) return;
    const bool is_destination = is_name || kind == "path" || kind == "url";
    found.push_back({option, *compiled, is_destination && source.find("${env:") == std::string::npos});
}

void note_option_template(const std::string& path, const option_template& subject, const scrubber& secrets, try_report& report) {
    core::templates::renderer renderer;
    std::string first_problem;
    std::size_t problems = 0;
    for (step_record* const record : report.records_at(path)) {
        std::string text;
        const core::owned_message message = to_message(record->before);
        const auto result = renderer.append(text, subject.text, message.get());
        if (result.is_whole() && !subject.is_shown) continue;
        text = secrets.clean(result.is_whole() ? text : core::templates::why_not(subject.text, result));
        if (result.is_whole() && base::has_scheme(text)) text = base::without_user_info(text.substr(0, text.find('?')));
        record->notes.push_back(fmt::format("{}: {}", subject.option, text));
        if (result.is_whole()) continue;
        if (problems == 0) first_problem = record->notes.back();
        ++problems;
    }
    if (problems == 0) return;
    report.warnings.push_back(fmt::format("{}: the real endpoint may refuse {} of the messages: {}", path, problems, first_problem));
}

}  // namespace

void add_template_notes(const core::route_definition& route, const config::known_types& types, const plugin_options& plugins,
                        const scrubber& secrets, try_report& report) {
    loading::plugin_catalogue catalogue = open_catalogue(plugins);
    core::route_definition definition = route;
    each_mock(definition, types, [&](const core::endpoint_definition& endpoint, mock_role role) {
        if (role == mock_role::input || endpoint.config.find("${") == std::string::npos) return;
        const auto factory = catalogue.find_endpoint(endpoint.type);
        const boost::json::value& schema = core::description_of(factory ? (*factory)->schema() : "{}").schema;
        std::vector<option_template> templates;
        collect_option_templates({}, core::lenient::parse(endpoint.config), schema, templates);
        for (const option_template& subject : templates) {
            note_option_template(endpoint.path, subject, secrets, report);
            if (subject.option == "url_from")
                report.warnings.push_back(endpoint.path + ": url_from is not checked against allowed_hosts here");
        }
    });
}

}  // namespace mqb::host
