#include "host/config/field_effects.hpp"

#include "core/expressions/code.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

namespace expressions = core::expressions;
using other_fields = field_effect::others;

const node* value_at(const node* map, std::string_view key) {
    const entry* found = map ? map->find(key) : nullptr;
    return found && found->value->what != shape::null ? found->value.get() : nullptr;
}

std::string_view text_at(const node* map, std::string_view key) {
    const node* option = value_at(map, key);
    return option ? std::string_view{option->text} : std::string_view{};
}

std::string without_root(std::string_view path) { return std::string{path.starts_with("$.") ? path.substr(2) : path}; }

// Follows `$root`, object literals, and the functions that take objects or literal paths. Any other result is unknown.
class result_analysis {
public:
    explicit result_analysis(const expressions::code& code) : code_(code) {}

    [[nodiscard]] field_effect of(std::uint32_t index) const {
        const expressions::node& term = code_.nodes[index];
        const auto operands = code_.kids_of(term);
        if (term.what == expressions::op::root) return {other_fields::kept};
        if (term.what == expressions::op::sequence) return of(operands.back());
        if (term.what == expressions::op::object) return of_object(term);
        if (term.what != expressions::op::call || operands.empty()) return {};
        const std::string_view call = std::string_view{code_.source}.substr(term.offset);
        if (call.starts_with("merge(")) return of_merge(operands);
        if (call.starts_with("omit(")) return of_omit(operands);
        if (call.starts_with("pick(")) return of_pick(operands);
        if (call.starts_with("set(")) return of_set(operands);
        if (call.starts_with("rename(")) return of_rename(operands);
        return {};
    }

private:
    using arguments = std::span<const std::uint32_t>;

    [[nodiscard]] field_effect of_object(const expressions::node& object) const {
        field_effect effect{other_fields::removed};
        std::size_t key = object.data;
        for (const std::uint32_t member : code_.kids_of(object)) {
            effect.written.push_back(code_.names[key]);
            if (code_.nodes[member].what != expressions::op::constant) effect.computed.push_back(code_.names[key]);
            ++key;
        }
        return effect;
    }

    [[nodiscard]] field_effect of_merge(arguments objects) const {
        field_effect effect = of(objects.front());
        for (const std::uint32_t object : objects.subspan(1)) {
            const field_effect added = of(object);
            if (added.rest != other_fields::removed) {
                effect.rest = other_fields::unknown;
                effect.omitted.clear();
            }
            effect.written.insert(effect.written.end(), added.written.begin(), added.written.end());
            effect.computed.insert(effect.computed.end(), added.computed.begin(), added.computed.end());
        }
        return effect;
    }

    [[nodiscard]] field_effect of_omit(arguments operands) const {
        field_effect effect = of(operands.front());
        for (const std::string& path : plain_paths(operands.subspan(1))) effect.omitted.push_back(path);
        return effect;
    }

    [[nodiscard]] field_effect of_pick(arguments operands) const {
        const std::vector<std::string> paths = plain_paths(operands.subspan(1));
        if (paths.size() != operands.size() - 1) return {};
        return {other_fields::removed, paths, of(operands.front()).computed};
    }

    [[nodiscard]] field_effect of_set(arguments operands) const {
        field_effect effect = of(operands.front());
        for (std::size_t index = 1; index + 1 < operands.size(); index += 2) {
            const std::vector<std::string> paths = plain_paths(operands.subspan(index, 1));
            if (paths.empty()) return {};
            effect.written.push_back(paths.front());
            if (code_.nodes[operands[index + 1]].what != expressions::op::constant) effect.computed.push_back(paths.front());
        }
        return effect;
    }

    [[nodiscard]] field_effect of_rename(arguments operands) const {
        const std::vector<std::string> paths = plain_paths(operands.subspan(1));
        if (paths.size() != operands.size() - 1) return {};
        field_effect effect = of(operands.front());
        for (std::size_t index = 0; index + 1 < paths.size(); index += 2) {
            effect.omitted.push_back(paths[index]);
            effect.written.push_back(paths[index + 1]);
            effect.computed.push_back(paths[index + 1]);
        }
        return effect;
    }

    // The operands that are literal paths of names alone.
    [[nodiscard]] std::vector<std::string> plain_paths(arguments operands) const {
        std::vector<std::string> paths;
        for (const std::uint32_t operand : operands) {
            const expressions::node& term = code_.nodes[operand];
            if (term.what != expressions::op::constant) continue;
            const expressions::value& literal = code_.constants[term.data];
            if (literal.what == expressions::kind::text && literal.view().find_first_of("[*$\\\"") == std::string_view::npos)
                paths.emplace_back(literal.view());
        }
        return paths;
    }

    const expressions::code& code_;
};

field_effect effect_of_expression(const node& source, expressions::purpose purpose) {
    field_effect effect;
    if (purpose == expressions::purpose::filter) effect.rest = other_fields::kept;
    const auto program = expressions::compile(source.text, purpose);
    if (!program || source.is_secret) return effect;
    if (purpose == expressions::purpose::transform) effect = result_analysis{program->internal()}.of(program->internal().start);
    effect.read = program->payload_paths();
    effect.option = "expression";
    effect.tests_for_null = source.text.find("== null") != std::string::npos;
    return effect;
}

field_effect effect_of_mapping(const node& mapping) {
    field_effect effect{other_fields::removed};
    effect.option = "mapping";
    for (const entry& field : mapping.entries) {
        effect.written.push_back(field.key);
        const node* path = value_at(field.value.get(), "path");
        effect.read.push_back(without_root(path ? path->text : field.value->text));
    }
    effect.computed = effect.written;
    return effect;
}

const node* expression_in(const node* options) {
    return options && options->what == shape::scalar ? options : value_at(options, "expression");
}

std::vector<field_effect> effects_of_transform(const node* options) {
    std::vector<field_effect> effects;
    if (const node* mapping = value_at(options, "mapping"); mapping && !mapping->entries.empty())
        effects.push_back(effect_of_mapping(*mapping));
    if (const node* source = expression_in(options)) effects.push_back(effect_of_expression(*source, expressions::purpose::transform));
    if (const node* properties = value_at(value_at(options, "schema"), "properties")) {
        field_effect defaults{other_fields::kept};
        for (const entry& field : properties->entries) defaults.written.push_back(field.key);
        effects.push_back(std::move(defaults));
    }
    if (value_at(options, "schema_file") || text_at(options, "on_error") == "pass") effects.emplace_back();
    return effects;
}

// Of a middleware that writes its results to the fields that `into` names.
field_effect effect_of_enrichment(const node* options) {
    std::vector<const node*> targets{options};
    if (const node* entries = value_at(options, "entries"))
        for (const node_ptr& item : entries->items) targets.push_back(item.get());
    field_effect effect;
    for (const node* target : targets) {
        const std::string field = without_root(text_at(target, "into"));
        if (field.empty()) continue;
        effect.written.push_back(field);
        effect.computed.push_back(field);
    }
    return effect;
}

std::vector<field_effect> effects_of_options(const typed_config& step, const core::component_traits& traits) {
    const node* options = step.config.get();
    if (traits.keeps_payload) return {};
    if (traits.transforms) return effects_of_transform(options);
    if (traits.enriches) return {effect_of_enrichment(traits.enriches->empty() ? options : value_at(options, *traits.enriches))};
    const node* condition = traits.filters ? expression_in(options) : nullptr;
    if (condition) return {effect_of_expression(*condition, expressions::purpose::filter)};
    return {field_effect{}};
}

}  // namespace

std::vector<field_effect> field_effects_of(const typed_config& step, const core::component_traits& traits) {
    std::vector<field_effect> effects = effects_of_options(step, traits);
    if (!step.keys.when && !step.keys.passes_failures()) return effects;
    // A message that goes around the step keeps its fields.
    for (field_effect& effect : effects) {
        if (effect.rest == other_fields::removed) effect.rest = other_fields::kept;
        effect.omitted.clear();
    }
    return effects;
}

field_effect effect_of_condition(const node& source) { return effect_of_expression(source, expressions::purpose::filter); }

}  // namespace mqb::config
