#include "host/config/text_expressions.hpp"

#include "core/expressions/string_rules.hpp"
#include "core/templates/template_code.hpp"
#include "core/templates/text_template.hpp"
#include "host/config/schema.hpp"
#include "host/config/text_place.hpp"

#include <format>
#include <ranges>

namespace mqb::config {

namespace {

namespace expressions = core::expressions;

// Empty unless the operand is a field.
std::string dotted_field(const expressions::code& code, const expressions::node& operand) {
    const expressions::path* const field = expressions::field_behind(code, operand);
    if (!field) return {};
    std::string text;
    for (const expressions::step& step : field->steps)
        if (const auto* const name = std::get_if<std::string>(&step)) text.append(text.empty() ? "" : ".").append(*name);
    return text;
}

std::string with_numeric_ordering(const expressions::code& code, const text_fields& payload) {
    const auto may_be_numeric_text = [&](std::uint32_t index) {
        const expressions::node& operand = code.nodes[index];
        if (operand.what != expressions::op::constant) return !payload.is_declared(dotted_field(code, operand));
        const expressions::value& literal = code.constants[operand.data];
        return literal.is_text() && expressions::is_numeric_text(literal.view());
    };
    return expressions::with_markers(code, expressions::string_rule::as_numbers, [&](const expressions::node& term) {
        return expressions::is_ordering(term.what) && std::ranges::all_of(code.kids_of(term), may_be_numeric_text);
    });
}

class expression_adapter {
public:
    expression_adapter(const typed_config& component, const text_fields& payload, findings& to)
        : type_(component.type), incoming_(payload), mapped_(type_ == "transform" ? payload.behind_mapping(component) : payload), to_(to) {}

    [[nodiscard]] node_ptr in_options(const node_ptr& value, const schema& against, const std::string& path) const {
        if (against.is_endpoint) return value;
        if (value->what == shape::scalar) return against.is_template ? in_template(*value, path) : value;
        const auto result = std::make_shared<node>(*value);
        for (std::size_t i = 0; against.items && i < result->items.size(); ++i)
            result->items[i] = in_options(result->items[i], *against.items, std::format("{}[{}]", path, i));
        for (entry& member : result->entries) {
            const property* const option = against.find(member.key);
            const std::string inner_path = joined(path, member.name());
            if (option && holds_expressions(member.key))
                member.value = in_expressions(*member.value, member.key == "expression" ? mapped_ : incoming_, inner_path);
            else if (option || against.others)
                member.value = in_options(member.value, option ? option->what : *against.others, inner_path);
        }
        return result;
    }

    // `value` is an expression or a map of them. One that does not compile is left to its component, which reports that.
    [[nodiscard]] node_ptr in_expressions(const node& value, const text_fields& payload, const std::string& path) const {
        const auto result = std::make_shared<node>(value);
        for (entry& member : result->entries) member.value = in_expressions(*member.value, payload, joined(path, member.key));
        if (value.what != shape::scalar) return result;
        const auto use = type_ == "aggregate" ? expressions::purpose::fold : expressions::purpose::transform;
        if (const auto program = expressions::compile(value.text, use)) result->text = adapted(program->internal(), payload, value, path);
        return result;
    }

private:
    [[nodiscard]] bool holds_expressions(std::string_view option) const {
        if (type_ == "switch") return option == "if";
        if (type_ == "transform") return option == "expression" || option == "metadata" || option == "tombstone";
        return (type_ == "filter" || type_ == "aggregate") && (option == "expression" || option == "output");
    }

    [[nodiscard]] node_ptr in_template(const node& value, const std::string& path) const {
        const auto result = std::make_shared<node>(value);
        if (!value.text.contains("expr") || !value.files.empty()) return result;
        const auto compiled = core::templates::compile(value.text);
        if (!compiled) return result;
        for (const core::templates::template_part& token : compiled->internal().parts | std::views::reverse) {
            if (!token.expression) continue;
            const std::string& source = token.expression->source();
            const std::size_t at = value.text.find(source, value.text.find(':', token.offset) + 1);
            result->text.replace(at, source.size(), adapted(token.expression->internal(), incoming_, value, path));
        }
        return result;
    }

    [[nodiscard]] std::string adapted(const expressions::code& code, const text_fields& payload, const node& value,
                                      const std::string& path) const {
        for (const expressions::node& term : code.nodes)
            if (term.what == expressions::op::add) check_sum(code, term, payload, value, path);
        return with_numeric_ordering(code, payload);
    }

    void check_sum(const expressions::code& code, const expressions::node& sum, const text_fields& payload, const node& value,
                   const std::string& path) const {
        if (expressions::rule_of(sum) == expressions::string_rule::as_text) return;
        std::vector<std::string> names;
        for (const std::uint32_t index : code.kids_of(sum)) {
            const std::string field = dotted_field(code, code.nodes[index]);
            if (field.empty() || !payload.has(field)) return;
            names.push_back(expressions::field_behind(code, code.nodes[index])->text());
        }
        to_.error(position_in(value, sum.offset, value.at), path,
                  std::format("\"+\" could add or join {0} and {1}, because their source has only text; write number({0}) + number({1}) "
                              "to add them, or string({0}) + string({1}) to join them",
                              names[0], names[1]),
                  value.is_secret ? "" : expressions::excerpt(code.source, {sum.offset, sum.length, {}}));
    }

    const std::string type_;
    const text_fields& incoming_;
    const text_fields mapped_;
    findings& to_;
};

}  // namespace

expressions::program adapted_condition(const expressions::program& condition, const text_fields& payload) {
    if (!payload.is_behind_text()) return condition;
    const auto adapted = expressions::compile(with_numeric_ordering(condition.internal(), payload), expressions::purpose::filter);
    return adapted ? *adapted : condition;
}

void adapt_to_text(typed_config& component, const text_fields& payload, findings& to) {
    if (!payload.is_behind_text()) return;
    const expression_adapter adapter{component, payload, to};
    if (node_ptr& when = component.keys.when) when = adapter.in_expressions(*when, payload, joined(component.place, "when"));
    if (!component.config || !component.options) return;
    const bool is_shorthand = component.config->what == shape::scalar && (component.type == "filter" || component.type == "transform");
    component.config = is_shorthand ? adapter.in_expressions(*component.config, payload, component.path)
                                    : adapter.in_options(component.config, *component.options, component.path);
}

text_fields adapt_steps_to_text(endpoint_shape& endpoint, text_fields payload, const known_types& types, findings& to) {
    for (typed_config& step : endpoint.middlewares | std::views::reverse) {
        adapt_to_text(step, payload, to);
        payload = payload.behind(step, core::step_traits(step.type, types.middlewares));
    }
    return payload;
}

}  // namespace mqb::config
