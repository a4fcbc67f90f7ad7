#include "core/templates/text_template.hpp"

#include "core/templates/template_parser.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core::templates {

const std::string& text_template::source() const noexcept { return code_->source; }
bool text_template::is_constant() const noexcept { return code_->parts.empty(); }
const std::string& text_template::constant() const noexcept { return code_->constant; }
bool text_template::reads_message() const noexcept { return code_->reads_message; }
bool text_template::generates() const noexcept { return code_->generates; }

namespace {

bool has_whole_origin(std::string_view url) noexcept {
    const base::url_parts parts = base::split_url(url);
    return parts.has_scheme && !parts.target.empty();
}

}  // namespace

escaping escaping_named(std::string_view name) noexcept {
    return name == "json" ? escaping::json : name == "path" ? escaping::path : name == "url" ? escaping::url : escaping::none;
}

bool starts_as_json(std::string_view source) noexcept {
    const std::size_t quote = source.find_first_not_of("{[ \t\r\n");
    return quote != std::string_view::npos && source[quote] == '"' && source.find_first_of("{[") < quote;
}

expressions::outcome<text_template> compile(std::string_view source, escaping how) {
    auto made = std::make_shared<template_code>();
    made->escapes_json = how == escaping::json;
    made->is_path = how == escaping::path;
    made->is_url = how == escaping::url;
    return text_template::parse(source, std::move(made));
}

expressions::outcome<text_template> compile_destination(std::string_view source, std::string_view separators) {
    return compile_destination(source, separators, false);
}

expressions::outcome<text_template> compile_destination(std::string_view source, std::string_view separators, bool takes_any_name) {
    auto made = std::make_shared<template_code>();
    made->is_destination = true;
    made->separators = separators;
    made->takes_any_name = takes_any_name;
    return text_template::parse(source, std::move(made));
}

expressions::outcome<text_template> text_template::parse(std::string_view source, std::shared_ptr<template_code> made) {
    if (source.size() > longest_template)
        return expressions::mistake{0, 1, "the template is longer than " + std::to_string(longest_template >> 20) + " MiB"};
    made->source = source;
    try {
        template_parser{*made}.run();
    } catch (const expressions::mistake& why) { return why; }
    if (std::ranges::all_of(made->parts, [](const template_part& part) { return part.from == token_source::literal; })) {
        if (!made->parts.empty()) made->constant = std::move(made->parts.front().text);
        made->parts.clear();
    }
    if (made->is_url && !made->parts.empty()) {
        const bool starts_with_literal = made->parts.front().from == token_source::literal;
        const template_part& token = made->parts[starts_with_literal ? 1 : 0];
        if (!starts_with_literal || !has_whole_origin(made->parts.front().text))
            return expressions::mistake{token.offset, token.length,
                                        "a token cannot set the scheme, host or port of a URL; use it in the path or the query"};
    }
    return text_template{std::move(made)};
}

}  // namespace mqb::core::templates
