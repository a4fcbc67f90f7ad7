#include "host/config/content_warnings.hpp"

#include "core/expressions/program.hpp"
#include "core/expressions/unread_variables.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/transform/transform.hpp"
#include "core/templates/text_template.hpp"
#include "host/config/text_place.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>

#include <algorithm>
#include <utility>

namespace mqb::config {

namespace {

void warn_at_option(const typed_config& what, std::string_view option, std::string text, findings& to) {
    const entry* const found = what.config->find(option);
    to.warning(found ? found->at : what.at, found ? joined(what.path, option) : what.path, std::move(text));
}

bool looks_like_json(const std::string& body) {
    const std::string text = boost::algorithm::trim_copy(body);
    return (text.starts_with('{') && text.ends_with('}')) || (text.starts_with('[') && text.ends_with(']'));
}

void warn_of_unescaped_json(const typed_config& what, std::string_view json, findings& to) {
    std::string body = what.config->text;
    if (const auto fields = core::config_fields::read(json)) {
        const auto is_content_type = [](const auto& one) {
            return boost::algorithm::iequals(one.first, "content-type") || boost::algorithm::iequals(one.first, "content_type");
        };
        if (std::ranges::any_of(fields->text_map("metadata"), is_content_type)) return;
        body = fields->text("body", "");
    }
    if (!looks_like_json(body)) return;
    if (const auto compiled = core::templates::compile(body); !compiled || !compiled->reads_message()) return;
    warn_at_option(what, "body",
                   "looks like JSON but has no content type, so values from the message are not escaped and can make it invalid. "
                   "Set raw: true and metadata: {content-type: application/json}",
                   to);
}

// `source` is an expression or a map of them. Errors are left to the component's own check.
void warn_of_expression(const node& source, const std::string& path, findings& to) {
    for (const entry& field : source.entries) warn_of_expression(*field.value, joined(path, field.key), to);
    if (source.what != shape::scalar) return;
    const auto program = core::expressions::compile(source.text, core::expressions::purpose::transform);
    if (!program) return;
    const auto unread = core::expressions::unread_variables(program->internal());
    if (!unread.empty()) {
        for (const core::expressions::mistake& variable : unread)
            to.error(position_in(source, variable.offset, source.at), path, variable.text,
                     source.is_secret ? "" : core::expressions::excerpt(source.text, variable));
        return;
    }
    for (const core::expressions::mistake& warning : program->warnings())
        to.warning(position_in(source, warning.offset, source.at), path, warning.text);
}

void warn_of_expressions(const node& options, const std::string& path, findings& to) {
    if (options.what == shape::scalar) warn_of_expression(options, path, to);
    for (const entry& option : options.entries) {
        const std::string option_path = joined(path, option.name());
        if (option.key == "expression" || option.key == "metadata" || option.key == "tombstone" || option.key == "output")
            warn_of_expression(*option.value, option_path, to);
        if (option.key != "entries") continue;
        for (std::size_t i = 0; i < option.value->items.size(); ++i)
            warn_of_expressions(*option.value->items[i], option_path + '[' + std::to_string(i) + ']', to);
    }
}

}  // namespace

void warn_of_content(const typed_config& what, std::string_view json, findings& to) {
    if (!what.config) return;
    if (what.type == "static") warn_of_unescaped_json(what, json, to);
    if (what.type == "filter" || what.type == "transform" || what.type == "aggregate") warn_of_expressions(*what.config, what.path, to);
    if (what.type != "transform") return;
    if (core::failure found = core::unenforced_schema_keywords(json); !found.text.empty())
        warn_at_option(what, std::string_view{found.where}.substr(1), std::move(found.text), to);
}

}  // namespace mqb::config
