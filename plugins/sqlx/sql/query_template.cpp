#include "query_template.hpp"

#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/uuid.hpp>

namespace mqb::sqlx {

namespace {

// The size of the string, quoted name or comment at the start of `text`; 0 if none starts there.
std::size_t size_of_literal(std::string_view text, const dialect& language) noexcept {
    const auto through = [&](std::string_view end, std::size_t from) {
        return std::min(text.find(end, from), text.size() - end.size()) + end.size();
    };
    if (text.starts_with("--")) return through("\n", 2);
    if (text.starts_with("/*")) return through("*/", 2);
    if (text.front() != '\'' && text.front() != '"' && text.front() != '`') return 0;
    std::size_t at = 1;
    while (at < text.size() && text[at] != text.front()) at += text[at] == '\\' && language.traits.has_backslash_escapes ? 2U : 1U;
    return std::min(at + 1, text.size());
}

bool starts_token(std::string_view text) noexcept { return text.starts_with("${"); }

}  // namespace

query_template::query_template(std::string_view option, std::string_view text, const dialect& language, std::string_view table) {
    const bool has_tokens = text.find("${") != std::string_view::npos;
    const bool has_number = text.find("$1") != std::string_view::npos;
    const placeholder_style style = language.traits.placeholders;
    const auto append_placeholder = [&] { sql_ += style == placeholder_style::numbered ? sdk::join('$', parameters_.size()) : "?"; };
    while (!text.empty()) {
        std::size_t size = size_of_literal(text, language);
        if (size > 0) {
            if (text.front() == '\'' && text.substr(0, size).find("${") != std::string_view::npos)
                throw sdk::bad_config(option, ": a token cannot be inside quotes, because it becomes a bound parameter; remove the quotes");
            sql_ += text.substr(0, size);
        } else if (starts_token(text)) {
            if (text.find('}') == std::string_view::npos) throw sdk::bad_config(option, ": a token has no closing }");
            size = text.find('}') + 1;
            add_token(option, text.substr(2, size - 3));
            append_placeholder();
        } else if (text.starts_with("{table}")) {
            size = 7;
            sql_ += table;
        } else if (!has_tokens && parameters_.empty() && text.starts_with(has_number ? "$1" : "?")) {
            size = has_number ? 2 : 1;
            parameters_.push_back({origin::payload});
            if (has_number && style == placeholder_style::either)
                sql_ += "$1";
            else
                append_placeholder();
        } else {
            size = 1;
            sql_ += text.front();
        }
        text.remove_prefix(size);
    }
}

void query_template::add_token(std::string_view option, std::string_view token) {
    // The host has replaced each expression with the number of a template that gives its value as JSON.
    constexpr std::string_view compiled_prefix = "expr#";
    if (token.starts_with(compiled_prefix)) {
        const auto number = broker::number_in<std::uint32_t>(token.substr(compiled_prefix.size()));
        if (number) return parameters_.push_back({.from = origin::expression, .expression = {number}});
    }
    const std::size_t colon = std::min(token.find(':'), token.size());
    const std::string space = broker::split(token.substr(0, colon), '\0').front();
    const std::string selector = broker::split(token.substr(std::min(colon + 1, token.size())), '\0').front();
    const bool is_plain = colon < token.size() && token.find('|') == std::string_view::npos;
    if (is_plain && space == "payload" && !selector.empty())
        parameters_.push_back({origin::field, broker::split(selector, '.')});
    else if (is_plain && space == "metadata" && !selector.empty())
        parameters_.push_back({origin::metadata, {selector}});
    else if (is_plain && (space == "payload" || (space == "message" && selector == "payload")))
        parameters_.push_back({origin::payload});
    else if (is_plain && space == "message" && selector == "id")
        parameters_.push_back({origin::id});
    else
        throw sdk::bad_config(option, ": the token ${", token,
                              "} is not ${payload:FIELD}, ${metadata:KEY}, ${message:id}, ${message:payload} or ${expr:…}");
}

value query_template::field(const parameter& wanted, json::node parent) {
    if (!parent.is_object() && !parent.is_array()) throw sdk::rejected("the payload is not a JSON object");
    for (const std::string& step : wanted.path) parent = parent[step];
    return sql_value_of(parent);
}

value query_template::evaluate(parameter& wanted, sdk::host_ref host, sdk::message_view message) {
    std::string& json = wanted.scratch;
    if (!host.render(wanted.expression, message.raw(), json))
        throw sdk::rejected("query: ", host.why_not_rendered(wanted.expression, message.raw()));
    const value result = sql_value_of(result_->read(json, "the value of an expression"));
    wanted.scratch = result.data;
    return {result.kind, wanted.scratch};
}

values query_template::bind(sdk::host_ref host, sdk::message_view message) {
    json::node root;
    bound_.clear();
    for (parameter& one : parameters_) {
        if (one.from == origin::field) {
            if (!root.exists()) root = payload_->try_read(message.text());
            if (!root.exists()) throw sdk::rejected("the payload is not a JSON object: ", payload_->fault());
            bound_.push_back(field(one, root));
        } else if (one.from == origin::metadata) {
            const auto entry = message.metadata().get(one.path.front());
            bound_.push_back(entry && !entry->is_null() ? value{type::text, one.scratch = sdk::text_form(*entry)} : value{});
        } else if (one.from == origin::expression) {
            bound_.push_back(evaluate(one, host, message));
        } else if (one.from == origin::id) {
            bound_.push_back({type::text, one.scratch = sdk::uuid_text(message.id().data())});
        } else {
            bound_.push_back(message.is_null() ? value{} : value{sdk::is_utf8(message.text()) ? type::text : type::binary, message.text()});
        }
    }
    return bound_;
}

}  // namespace mqb::sqlx
