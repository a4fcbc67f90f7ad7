#include "host/config/content_warnings.hpp"

#include "core/expressions/program.hpp"
#include "core/expressions/unread_variables.hpp"
#include "core/middlewares/transform/transform.hpp"
#include "host/config/text_place.hpp"

#include <utility>

namespace mqb::config {

namespace {

void warn_at_option(const typed_config& what, std::string_view option, std::string text, findings& to) {
    const entry* const found = what.config->find(option);
    to.warning(found ? found->at : what.at, found ? joined(what.path, option) : what.path, std::move(text));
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
    if (what.type == "filter" || what.type == "transform" || what.type == "aggregate") warn_of_expressions(*what.config, what.path, to);
    if (what.type != "transform") return;
    if (core::failure found = core::unenforced_schema_keywords(json); !found.text.empty())
        warn_at_option(what, std::string_view{found.where}.substr(1), std::move(found.text), to);
}

}  // namespace mqb::config
