#include "host/config/mq_bridge/expressions.hpp"

#include "core/expressions/json_text.hpp"
#include "core/expressions/string_rules.hpp"
#include "core/templates/template_code.hpp"
#include "core/templates/text_template.hpp"
#include "host/config/surface/option_tree.hpp"

#include <boost/json/value.hpp>

#include <algorithm>
#include <format>

namespace mqb::config::mq_bridge {

namespace {

namespace expr = core::expressions;

std::string string_literal(std::string_view text) {
    std::string literal;
    expr::append_json(literal, text);
    return literal;
}

// Whether a comparison with this literal can fail for lack of a conversion.
bool may_need_conversion(const expr::value& literal) {
    if (literal.is_list()) return std::ranges::any_of(literal.elements_view(), may_need_conversion);
    if (!literal.is_text()) return literal.is_number() || literal.what == expr::kind::boolean;
    const auto looks_like = [&](expr::kind other) { return expr::missing_conversion(literal.view(), other) != nullptr; };
    return std::ranges::any_of(std::array{expr::kind::number, expr::kind::boolean, expr::kind::date}, looks_like);
}

bool depends_on_text_rules(const expr::code& code, const expr::node& term) {
    const bool is_equality = term.what == expr::op::equal || term.what == expr::op::not_equal;
    if (!is_equality && term.what != expr::op::add && term.what != expr::op::in && term.what != expr::op::not_in) return false;
    const expr::node &left = code.nodes[code.kids_of(term)[0]], &right = code.nodes[code.kids_of(term)[1]];
    if (term.what == expr::op::add) return expr::field_behind(code, left) && expr::field_behind(code, right);
    const bool is_left_literal = left.what == expr::op::constant;
    if (!is_left_literal && right.what != expr::op::constant) return true;
    const expr::value& literal = code.constants[(is_left_literal ? left : right).data];
    // The filters of both languages read a field as a number here.
    const expr::op other = (is_left_literal ? right : left).what;
    const bool is_field = other == expr::op::field || other == expr::op::metadata;
    if (is_equality && is_field && literal.is_number() && code.meant_for == expr::purpose::filter) return false;
    return may_need_conversion(literal);
}

// Empty for a token that has no equal in an expression.
std::string expression_of(const core::templates::template_part& token) {
    using core::templates::token_source;
    if (token.through == core::templates::token_filter::base64) return {};
    if (token.from == token_source::literal) return string_literal(token.text);
    if (token.from == token_source::message_id) return "$id";
    if (token.from == token_source::metadata) return std::format("string(required(meta[{}]))", string_literal(token.text));
    if (token.from != token_source::payload_field || token.path.empty()) return {};
    expr::path field;
    for (const core::templates::path_step& step : token.path) {
        if (step.name.ends_with(']')) return {};
        if (step.index <= INT32_MAX)
            field.steps.emplace_back(static_cast<std::uint32_t>(step.index));
        else
            field.steps.emplace_back(step.name);
    }
    return std::format("string(required({}))", field.text());
}

}  // namespace

node_ptr with_text_rules(const node_ptr& expression, expr::purpose use) {
    if (expression->what != shape::scalar) return expression;
    const std::string& source = expression->text;
    if (const auto program = expr::compile(source, use)) {
        const expr::code& code = program->internal();
        const auto selects = [&](const expr::node& term) { return depends_on_text_rules(code, term); };
        const std::string marked = expr::with_markers(code, expr::string_rule::as_text, selects);
        return marked == source ? expression : with_text(expression, marked);
    }
    // `import` leaves variables unexpanded, so the operations are not known.
    const bool may_depend =
        std::ranges::any_of(std::array{"==", "!=", "+", " in "}, [&](const char* sign) { return source.contains(sign); });
    return may_depend && source.contains("${") ? with_text(expression, std::format("asText({})", source)) : expression;
}

node_ptr with_id_as_fallback(const node_ptr& key_template) {
    if (key_template->text.contains("${env:")) return key_template;  // compiling would write its value into the result
    const auto compiled = core::templates::compile(key_template->text);
    if (!compiled || !compiled->reads_message()) return key_template;
    std::string key;
    for (const core::templates::template_part& token : compiled->internal().parts) {
        const std::string part = expression_of(token);
        if (part.empty() || part.contains("${")) return key_template;
        key.append(key.empty() ? "" : " + ").append(part);
    }
    return with_text(key_template, std::format("${{expr:try({}, $id)}}", key));
}

node_ptr default_group_step(const node& key) {
    boost::json::object values;
    values[key.text] = "default";
    boost::json::object step;
    step["metadata"].emplace_object()["set"] = std::move(values);
    step["when"] = std::format("meta[{}] == null", string_literal(key.text));
    return node_of_json(step, key.at);
}

}  // namespace mqb::config::mq_bridge
