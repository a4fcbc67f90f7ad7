#include "variant_selector.hpp"

#include <algorithm>

namespace mqb::copybook {

namespace {

value_range range_of(const sdk::json_value& value, const item& field) {
    const bool is_number = value.is(sdk::json_kind::number);
    if (!is_number && !value.is(sdk::json_kind::text)) throw sdk::bad_config("`is` must be a string, a number or a list of them");
    // YAML may have removed leading zeros.
    if (is_number && !field.is_number() && value.text.size() != field.size)
        throw sdk::bad_config(field.name, " is text, so put the value of `is` in quotes");
    const literal bound{field.is_number() ? literal::kind::number : literal::kind::text, value.text};
    return {bound, bound};
}

}  // namespace

const item& default_definition(const item& choice) noexcept {
    for (const item& definition : choice.children) {
        if (!first_key(definition).empty()) return definition;
    }
    return choice.children.front();
}

variant_selector::variant_selector(layout& record, const std::vector<variant_rule>& rules, field_codec& codec) : codec_(codec) {
    for (std::size_t index = 0; index < rules.size(); ++index) {
        try {
            rule compiled = compile(record, rules[index]);
            std::vector<rule>& earlier = rules_[compiled.definition->parent->index];
            if (!earlier.empty() && !earlier.back().field) throw sdk::bad_config("has no effect after a rule without `when`");
            earlier.push_back(std::move(compiled));
        } catch (const sdk::failure& failure) { throw sdk::bad_config("variants[", index, "]: ", failure.what()); }
    }
}

variant_selector::rule variant_selector::compile(layout& record, const variant_rule& source) const {
    constexpr std::size_t max_field_size = 256;
    const item* definition = record.find(source.use, record.root()).entry;
    while (definition->parent && definition->parent->kind != item_kind::choice) definition = definition->parent;
    if (!definition->parent) throw sdk::bad_config(source.use, " neither redefines an item nor is redefined");
    rule result;
    result.definition = definition;
    const bool has_values = !source.values.is(sdk::json_kind::null);
    if (!source.when && has_values) throw sdk::bad_config("`is` needs `when`, the field to compare");
    if (!source.when) return result;

    const auto [field, condition] = record.find(*source.when, *definition);
    if (condition && has_values) throw sdk::bad_config(*source.when, " is a condition name, so remove `is`");
    if (!condition && !has_values) throw sdk::bad_config(*source.when, " is a field, so give its value as `is`");
    if (field->size > max_field_size || field->is_float())
        throw sdk::bad_config(*source.when, " is floating-point or longer than ", max_field_size, " bytes");
    layout::add_control_field(*field, *definition->parent);
    result.field = field;
    result.is_condition = condition != nullptr;
    if (condition) {
        for (const value_range& range : condition->ranges) add_range(range, result);
    } else if (source.values.is(sdk::json_kind::array)) {
        for (const sdk::json_value& value : source.values.items) add_range(range_of(value, *field), result);
    } else {
        add_range(range_of(source.values, *field), result);
    }
    return result;
}

void variant_selector::add_range(const value_range& range, rule& target) const {
    const item& field = *target.field;
    if (field.is_number() && range.low.type == literal::kind::number) {
        auto& [low, high] = target.number_ranges.emplace_back();
        low.parse(codec_.number_text(range.low), field.format.scale);
        high.parse(codec_.number_text(range.high), field.format.scale);
    } else {
        auto& [low, high] = target.byte_ranges.emplace_back(std::string(field.size, '\0'), std::string(field.size, '\0'));
        codec_.write_literal(field, range.low, low);
        codec_.write_literal(field, range.high, high);
    }
}

bool variant_selector::can_select(const item& definition) const {
    const auto rules = rules_.find(definition.parent->index);
    if (rules == rules_.end()) return &definition == &default_definition(*definition.parent);
    return std::ranges::count(rules->second, &definition, &rule::definition) != 0;
}

bool variant_selector::rule::lists(std::string_view bytes) const {
    return std::ranges::any_of(byte_ranges, [bytes](const auto& range) { return bytes >= range.first && bytes <= range.second; });
}

bool variant_selector::matches_without_padding(const rule& candidate, std::string_view bytes) const {
    if (bytes.empty()) return false;
    const item& field = *candidate.field;
    if (field.is_number() || (!field.is_justified && bytes.find('\0') == std::string_view::npos)) return false;
    // Conditions distinguish LOW-VALUES from SPACES.
    if (candidate.is_condition && bytes.find_first_not_of('\0') == std::string_view::npos) return false;
    try {
        return candidate.lists(codec_.as_literal(field, bytes));
    } catch (const sdk::failure&) { return false; }
}

bool variant_selector::matches(const rule& candidate, std::string_view bytes) const {
    if (bytes.empty()) return false;
    if (candidate.lists(bytes)) return true;
    if (candidate.number_ranges.empty()) return false;
    const decimal* const number = codec_.read_number(*candidate.field, bytes);
    if (!number) return false;
    for (const auto& [low, high] : candidate.number_ranges) {
        if (number->compare(low) >= 0 && number->compare(high) <= 0) return true;
    }
    return false;
}

const item& variant_selector::select(const item& choice, std::string_view record, const record_cursor& cursor) const {
    const auto rules = rules_.find(choice.index);
    if (rules == rules_.end()) return default_definition(choice);
    // Low-values can be data, so a rule for the exact bytes comes first.
    for (const rule& candidate : rules->second) {
        if (!candidate.field) break;
        if (matches(candidate, cursor.bytes_of(*candidate.field, record))) return *candidate.definition;
    }
    for (const rule& candidate : rules->second) {
        if (!candidate.field || matches_without_padding(candidate, cursor.bytes_of(*candidate.field, record))) return *candidate.definition;
    }
    const item& field = *rules->second.front().field;
    const std::string_view bytes = cursor.bytes_of(field, record);
    if (bytes.empty()) throw sdk::rejected("the record has ", record.size(), " bytes and ends before the end of field ", field.name);
    std::string value;
    try {
        codec_.append_json(field, bytes, value);
    } catch (const sdk::failure&) { value = hex_literal(bytes); }
    throw sdk::rejected("no rule of `variants` matches, because field ", field.name, " is ", value);
}

}  // namespace mqb::copybook
