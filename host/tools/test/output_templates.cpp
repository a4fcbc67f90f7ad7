#include "host/tools/test/output_templates.hpp"

#include "core/metadata_edit.hpp"
#include "core/middlewares/absent_fields/field_search.hpp"
#include "core/schema/component_description.hpp"
#include "core/templates/renderer.hpp"
#include "core/text/lenient_json.hpp"
#include "host/tools/test/mocks.hpp"

#include <algorithm>

namespace mqb::host {

namespace {

// A stand-in keeps the options as they are written, so `key` may be an alias.
const boost::json::value& member_schema(const boost::json::value& schema, const std::string& key) {
    for (const auto& property : core::lenient::members(schema, "properties"))
        if (property.key() == key || std::ranges::contains(core::lenient::texts(property.value(), "x-mqb-aliases"), key))
            return property.value();
    return core::lenient::member(schema, "additionalProperties");
}

void collect_option_templates(const std::string& option, const boost::json::value& value, const boost::json::value& schema, bool has_plugin,
                              std::vector<option_template>& found) {
    namespace lenient = core::lenient;
    if (value.is_object()) {
        for (const auto& member : value.get_object()) {
            const std::string key{member.key()};
            collect_option_templates(config::joined(option, key), member.value(), member_schema(schema, key), has_plugin, found);
        }
    }
    if (!value.is_string()) return;
    std::string source{value.get_string()};
    if (lenient::member(schema, "x-mqb-field-name") == true && !source.empty() && !source.contains("${"))
        source = "${payload:" + source + '}';
    const std::string kind = lenient::text(schema, "x-mqb-template");
    const bool is_declared = !kind.empty() || lenient::member(schema, "x-mqb-template") == true;
    const bool is_name = lenient::member(schema, "x-mqb-separators").is_string();
    const bool takes_any_name = lenient::member(schema, "x-mqb-any-name") == true;
    const auto compiled = is_name ? core::templates::compile_destination(source, lenient::text(schema, "x-mqb-separators"), takes_any_name)
                                  : core::templates::compile(source, core::templates::escaping_named(kind));
    if (!compiled || (!is_declared && compiled->is_constant())) return;
    const bool is_destination = is_name || kind == "path" || kind == "url";
    found.push_back({option, *compiled, is_destination, is_declared || !has_plugin});
}

std::vector<core::watched_field> fields_of(const core::templates::template_part& token) {
    using core::templates::token_source;
    std::vector<core::watched_field> fields;
    if (token.expression) core::add_watched_fields(*token.expression, core::reliance::expected, false, fields);
    if (token.from == token_source::metadata) fields.push_back({{{token.text}}, true});
    if (token.from != token_source::payload_field || token.path.empty()) return fields;
    core::expressions::path& path = fields.emplace_back().path;
    for (const core::templates::path_step& step : token.path) {
        if (step.index > UINT32_MAX)
            path.steps.emplace_back(step.name);
        else
            path.steps.emplace_back(static_cast<std::uint32_t>(step.index));
    }
    return fields;
}

// Names a field of the message that resembles an absent one of the token.
std::string spelling_hint(const core::templates::template_part& token, const core::message& message) {
    core::expressions::json_document payload;
    const bool is_json = payload.read(message.payload.text()).empty();
    for (const core::watched_field& field : fields_of(token)) {
        if (field.is_metadata) {
            const auto& key = std::get<std::string>(field.path.steps.front());
            const auto near = core::has_key(message.metadata, key) ? std::nullopt : core::suggest_metadata_key(message.metadata, key);
            if (near) return " (did you mean `" + std::get<std::string>(near->path.steps.front()) + "`?)";
        } else if (is_json && !core::has_field(payload, field.path)) {
            if (const auto near = core::suggest_field(payload, field.path)) return " (did you mean `" + near->path.text() + "`?)";
        }
    }
    return {};
}

}  // namespace

core::result<std::string> render_option(const option_template& subject, const core::message& message) {
    core::templates::renderer renderer;
    std::string text;
    const auto result = renderer.append(text, subject.text, message);
    if (result.is_whole()) return text;
    std::string error = subject.option + ": " + core::templates::why_not(subject.text, result);
    if (result.what == core::templates::rendered::partial) error += spelling_hint(subject.text.internal().parts[result.part], message);
    return core::failure{core::status::rejected, std::move(error)};
}

output_templates find_output_templates(const core::route_definition& route, const config::known_types& types,
                                       const plugin_options& plugins) {
    loading::plugin_catalogue catalogue = open_catalogue(plugins);
    core::route_definition definition = route;
    output_templates templates;
    each_mock(definition, types, [&](const core::endpoint_definition& endpoint, mock_role role) {
        if (role == mock_role::input) return;
        const auto factory = catalogue.find_endpoint(endpoint.type);
        const boost::json::value& schema = core::description_of(factory ? (*factory)->schema() : "{}").schema;
        collect_option_templates({}, core::lenient::parse(endpoint.config), schema, static_cast<bool>(factory), templates[endpoint.path]);
    });
    return templates;
}

std::vector<rendered_option> render_options(const output_templates& templates, const std::string& path, const core::message& message) {
    std::vector<rendered_option> options;
    const auto output = templates.find(path);
    if (output == templates.end()) return options;
    for (const option_template& subject : output->second) {
        const auto rendered = render_option(subject, message);
        options.push_back(rendered ? rendered_option{&subject, *rendered, {}} : rendered_option{&subject, {}, rendered.error().text});
    }
    return options;
}

}  // namespace mqb::host
